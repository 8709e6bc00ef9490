/** Answers of a health port. */
import { get } from 'node:http';

interface Answer {
  /** 0 = no answer in time. */
  readonly status: number;
  /** Or why the server did not answer. */
  readonly body: string;
}

/** Whether a URL answers 200 within a second. */
export async function answers(url: string): Promise<boolean> {
  return (await fetchOnce(url, 1)).status === 200;
}

/** The text that a URL answers, whatever the status, or why it answers none. */
export async function bodyOf(url: string): Promise<string> {
  return (await fetchOnce(url, 10)).body;
}

function fetchOnce(url: string, seconds: number): Promise<Answer> {
  return new Promise((resolve) => {
    // A new connection each time: a frozen server must not block the next request.
    const sent = get(url, { agent: false, timeout: seconds * 1_000 }, (response) => {
      let body = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => (body += chunk));
      response.on('end', () => resolve({ status: response.statusCode ?? 0, body }));
      response.on('error', (error) => resolve({ status: 0, body: error.message }));
    });
    sent.on('timeout', () => sent.destroy(new Error(`no answer within ${seconds} s`)));
    sent.on('error', (error) => resolve({ status: 0, body: error.message }));
  });
}
