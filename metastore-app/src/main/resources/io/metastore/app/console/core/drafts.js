// Edits that are not saved yet. They outlast their editors, so no link, no error and no login loses
// one. They are only in memory, so that no value stays on the user's disk: the browser asks before
// it leaves or reloads a page that has one.

import { fromText } from './bytes.js';
import { useEffect, useState } from './preact.js';
import { covers, useApp } from './session.js';

/** @import {Entry} from './api.js' */
/** @import {Bytes} from './bytes.js' */
/** @import {Notation} from './formats.js' */
/**
 * @typedef {object} Draft
 * @property {string} user who has typed last; empty while authentication was off
 * @property {Entry} [entry] the version that the edit began with
 * @property {Bytes} [folder] the folder of a new key
 * @property {string} name the rest of a new key
 * @property {Notation} notation how the text stands for the value
 * @property {string} text
 */

/** @type {Set<Draft>} */
const drafts = new Set();
const changes = new EventTarget();

addEventListener('beforeunload', (event) => drafts.size > 0 && event.preventDefault());

/** Keeps a draft, or forgets it. @param {Draft} draft @param {boolean} unsaved */
export function keepDraft(draft, unsaved) {
  if (unsaved === drafts.has(draft)) return;
  if (unsaved) drafts.add(draft);
  else drafts.delete(draft);
  changes.dispatchEvent(new Event('change'));
}

/** Forgets the drafts of all users. */
export const dropDrafts = () => drafts.clear();

/**
 * Returns the drafts of the user. Those of a user whose session has ended wait for that user, and
 * those from before authentication wait for a user who may read their key.
 */
export function useDrafts() {
  const { session } = useApp();
  const [, setChanges] = useState(0);
  useEffect(() => {
    const update = () => setChanges((last) => last + 1);
    changes.addEventListener('change', update);
    return () => changes.removeEventListener('change', update);
  }, []);
  return [...drafts].filter(({ user, entry, folder, name }) =>
    user && session.authentication ? user === session.user : covers(session.readable, entry?.key ?? folder + fromText(name)),
  );
}
