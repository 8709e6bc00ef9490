/** A thread that compares the twins of the plans that it receives. */
import type { Plan } from '../plan.ts';
import { serveOrders } from '../threads.ts';
import { differencesIn } from './compare.ts';

serveOrders((plan: Plan) => differencesIn(plan));
