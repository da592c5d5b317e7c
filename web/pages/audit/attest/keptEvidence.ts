// The evidence files that this browser has made. They can be larger than localStorage, so they are in IndexedDB.

const STORE = "evidence";

export interface Evidence {
  readonly lotId: string;
  readonly evidenceHash: string;
  readonly file: File;
}

function awaitRequest<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error!);
  });
}

async function askStore<T>(mode: IDBTransactionMode, ask: (store: IDBObjectStore) => IDBRequest<T>): Promise<T> {
  const opening = indexedDB.open("rackbond.evidence");
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE, { keyPath: "evidenceHash" });
  const database = await awaitRequest(opening);
  try {
    return await awaitRequest(ask(database.transaction(STORE, mode).objectStore(STORE)));
  } finally {
    database.close();
  }
}

/** A browser that stores nothing can still attest, and save the file at once. */
export async function keepEvidence(evidence: Evidence): Promise<void> {
  await askStore("readwrite", (store) => store.put(evidence)).catch(() => undefined);
}

export function listEvidence(): Promise<Evidence[]> {
  return askStore("readonly", (store) => store.getAll() as IDBRequest<Evidence[]>);
}
