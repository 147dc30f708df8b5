// Reads the cluster status, and shows the parts of it that several pages have.
import {card, el, get} from '../page.js';

/** Returns the full status, or throws with the reasons why it is unknown. */
export async function readStatus(signal) {
  const status = await get('status', {}, signal);
  if (!status.disks.length)
    throw new Error(`${status.reasons.join('; ')}. Run 'cyxcloud status' on a server for details.`);
  return status;
}

/** Returns the server's statement of what may fail, followed by the layout. */
export function toleranceCard({
  protection: {
    summary: [statement, ...layout],
  },
  diskAdvice,
  logReplicas,
}) {
  return card(
    'What may fail right now',
    el('p', {}, el('strong', {}, statement)),
    [...layout, diskAdvice, logReplicas && 'Event log: ' + logReplicas.summary]
      .filter(Boolean)
      .map(line => el('p', {class: 'quiet-text'}, line)),
  );
}
