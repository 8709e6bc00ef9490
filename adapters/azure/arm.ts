/** The conventions of Azure Resource Manager: versions, pages, and what "not found" looks like. */
import type { Failure } from '../../core/cloud-port.ts';
import { type JsonObject, textOf } from '../../core/json.ts';
import { CallFailed } from '../cloud/call-failed.ts';
import { failed, type JsonApi, type JsonReply } from '../cloud/json-client.ts';
import { failureOf } from './failure.ts';

const VERSION = 'api-version=2024-05-01';

export const READ_OPERATION = 'Microsoft.Network/locations/operations/read';

export const operationOf = ({ headers }: JsonReply): string =>
  textOf(headers['azure-asyncoperation']);

/** The calls of one operation. Each throws CallFailed. */
export class Arm {
  readonly #api: JsonApi;
  readonly #endpoint: string;
  readonly sleep: (ms: number) => Promise<void>;

  constructor(api: JsonApi, endpoint: string, sleep: Arm['sleep']) {
    this.sleep = sleep;
    this.#api = api;
    this.#endpoint = endpoint;
  }

  async get(action: string, path: string): Promise<JsonObject> {
    return (await this.#api.call({ action, method: 'GET', url: this.#urlOf(path) })).body;
  }

  /** Undefined only if Azure says that it does not exist. */
  find(action: string, path: string): Promise<JsonObject | undefined> {
    return this.get(action, path).catch((error: unknown) => {
      if (isGone(error)) return undefined;
      throw error;
    });
  }

  async list(action: string, path: string): Promise<readonly unknown[]> {
    const next = (page: JsonObject): string => textOf(page['nextLink']);
    const pages = await this.#api.pages(action, this.#urlOf(path), next);
    return pages.flatMap(({ value }): unknown[] => {
      if (!Array.isArray(value)) throw this.unreadable(action);
      return value;
    });
  }

  put(action: string, path: string, body: unknown, etag = ''): Promise<JsonReply> {
    const headers = etag === '' ? {} : { 'if-match': etag };
    return this.#api.call({ action, method: 'PUT', url: this.#urlOf(path), headers, body });
  }

  delete(action: string, path: string): Promise<JsonReply> {
    return this.#api.call({ action, method: 'DELETE', url: this.#urlOf(path) });
  }

  /**
   * Why an accepted write has failed; undefined = not known. Its operation is outside the resource,
   * so Sluice may lack the right to read it.
   */
  async failureAt(url: string, write: string): Promise<Failure | undefined> {
    if (url === '') return undefined;
    try {
      const { body } = await this.#api.call({ action: READ_OPERATION, method: 'GET', url });
      return body['error'] ? failureOf({ status: 400, body }, write) : undefined;
    } catch (error) {
      if (error instanceof CallFailed) return undefined;
      throw error;
    }
  }

  unreadable(action: string): CallFailed {
    return failed('server', action, 'UnexpectedReply', 'the reply lacks fields that it must have');
  }

  #urlOf(path: string): string {
    return `${this.#endpoint}${path}?${VERSION}`;
  }
}

export const isGone = (error: unknown): boolean =>
  error instanceof CallFailed && error.failure.failureClass === 'gone';
