/** The part of a worker's scope that is used. */
export interface WorkerScope<Question, Reply> {
  onmessage: ((event: MessageEvent<Question>) => void) | null;
  postMessage(reply: Reply): void;
}
