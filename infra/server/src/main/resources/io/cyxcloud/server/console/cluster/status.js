// Reads the cluster status, and shows the parts of it that several pages have.
import {card, el, get} from '../page.js';

/** Returns the full status, or throws with the reasons why it is unknown. */
export async function readStatus(signal) {
  const status = await get('status', {}, signal);
  if (!status.nodes) throw new Error(`${status.reasons.join('; ')}. Run 'cyxcloud status' on a server for details.`);
  return status;
}

/** Returns the failures that the layout tolerates, and the margin of the least redundant chunk now. */
export function toleranceCard({protection, redundancy, diskAdvice, logReplicas}) {
  const margins = (redundancy?.classes ?? []).flatMap(one => one.levels).filter(level => !level.settling).map(level => level.lossesSurvived);
  const margin = Math.min(...margins);
  const verdict = margin < 0 ? 'Some data cannot be read.' : margin === 0 ? 'Some data survives no further loss.'
    : `All stored data survives the loss of any ${margin} of its shards.`;
  return card('What may fail right now', margins.length > 0 && el('p', {}, el('strong', {}, verdict)),
    [diskAdvice, ...protection.summary, logReplicas && 'Event log: ' + logReplicas.summary].filter(Boolean).map(line => el('p', {class: 'quiet-text'}, line)));
}
