// Hooks for reads that stay current, and for changes.

import { useEffect, useRef, useState } from './preact.js';
import { useApp } from './session.js';

/** A read is repeated after so many times its duration at the earliest, to spare a busy member. */
const REST_FACTOR = 4;
const REST_MILLIS_MAX = 5000;
const retries = new EventTarget();

/** Repeats all reads that have failed, because one cause usually makes several fail. */
export const retry = () => retries.dispatchEvent(new Event('retry'));

/**
 * Reads something, and reads it again when a pulse changes. Meanwhile the last result stays.
 *
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} read
 * @param {unknown[]} subject identifies what is read
 * @param {unknown} [pulse]
 * @returns {{data?: T, error?: Error, reload: () => void}}
 */
export function useLoad(read, subject, pulse) {
  const id = JSON.stringify(subject);
  const [result, setResult] = useState(/** @type {{id?: string, data?: T, error?: Error}} */ ({}));
  const latest = useRef({ read, pulse, request: () => {} });
  latest.current.read = read;

  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let running = false;
    let wanted = false;
    let failed = false;
    async function request() {
      wanted = true;
      if (running) return;
      running = true;
      while (wanted && !signal.aborted) {
        wanted = false;
        const began = performance.now();
        try {
          const data = await latest.current.read(signal);
          failed = false;
          if (!signal.aborted) setResult({ id, data });
        } catch (failure) {
          const error = /** @type {Error} */ (failure);
          failed = true;
          if (!signal.aborted) setResult((old) => ({ ...(old.id === id ? old : {}), id, error }));
        }
        const rest = Math.min(REST_MILLIS_MAX, REST_FACTOR * (performance.now() - began));
        await new Promise((resolve) => setTimeout(resolve, rest));
      }
      running = false;
    }
    Object.assign(latest.current, { pulse, request });
    retries.addEventListener('retry', () => failed && request(), { signal });
    request();
    return () => controller.abort();
  }, [id]);

  useEffect(() => {
    if (latest.current.pulse === pulse) return;
    latest.current.pulse = pulse;
    latest.current.request();
  }, [pulse]);

  return { ...(result.id === id ? result : {}), reload: () => latest.current.request() };
}

/** Returns a number that grows at an interval while the tab is visible. @param {number} millis */
export function useTick(millis) {
  const [tick, setTick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => document.hidden || setTick((last) => last + 1), millis);
    return () => clearInterval(timer);
  }, [millis]);
  return tick;
}

/** Runs one change at a time, and keeps its failure. The message of the change before goes. */
export function useAction() {
  const { dismiss } = useApp();
  const [state, setState] = useState(/** @type {{busy?: boolean, error?: Error}} */ ({}));
  /** @param {() => Promise<unknown>} change */
  async function run(change) {
    if (state.busy) return;
    setState({ busy: true });
    dismiss?.();
    try {
      await change();
      setState({});
    } catch (error) {
      setState({ error: /** @type {Error} */ (error) });
    }
  }
  return { ...state, run };
}
