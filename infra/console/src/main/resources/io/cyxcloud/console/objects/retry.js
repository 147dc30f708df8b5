// Retries requests that failed for a transient reason.

const ATTEMPTS_MAX = 6;
const FIRST_DELAY_MS = 500;

/** A network error has status 0. */
const isTransient = ({status, code}) =>
  status === 0 ||
  status === 408 ||
  status === 429 ||
  (status >= 500 && status !== 501 && status !== 507) ||
  code === 'RequestTimeout' ||
  code === 'BadDigest' ||
  code === 'InternalError' ||
  code === 'SlowDown';

function pause(ms, signal) {
  return new Promise(resolve => {
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener('abort', end);
  });
}

/** Runs a request with exponential backoff until it succeeds, fails permanently or is aborted. */
export async function retry(signal, request) {
  for (let attempt = 1; ; attempt++) {
    signal.throwIfAborted();
    try {
      return await request();
    } catch (failure) {
      if (signal.aborted || attempt === ATTEMPTS_MAX || !isTransient(failure)) throw failure;
      await pause(FIRST_DELAY_MS * 2 ** (attempt - 1) * (0.5 + Math.random()), signal);
    }
  }
}
