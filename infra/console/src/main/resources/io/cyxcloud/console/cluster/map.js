// The cluster map.
import {ago, bytes, el, number, percent, time} from '../page.js';
import {dialog, pairs} from '../ui.js';

const usedShare = node => (node.capacityBytes ? node.usedBytes / node.capacityBytes : 0);

/** Returns the kind of figure for a used share from 0 to 1. */
export const fullness = share => (share > 0.9 ? 'bad' : share > 0.75 ? 'warn' : '');

export const meter = node =>
  el(
    'span',
    {class: 'meter'},
    el('span', {class: fullness(usedShare(node)), style: {width: Math.max(usedShare(node) * 100, 1) + '%'}}),
  );

function nodeTile(node, atMs) {
  const fill = usedShare(node);
  const noHeartbeat = !node.lastHeartbeatMs;
  return el(
    'button',
    {
      class: 'node ' + node.health,
      type: 'button',
      'data-key': node.id,
      onclick: () => dialog({title: node.id, content: nodeDetail(node, atMs)}),
    },
    el('span', {class: 'node-name'}, el('i', {class: 'dot', 'aria-hidden': 'true'}), node.id),
    meter(node),
    el(
      'span',
      {class: 'node-detail'},
      node.health === 'healthy' && !noHeartbeat ? percent(fill) : node.adminState || node.health,
    ),
  );
}

/** Returns the nodes by datacenter and rack. `atMs` is the time of the status. */
export function clusterMap(nodes, atMs) {
  const datacenters = new Map();
  for (const node of nodes) {
    if (!datacenters.has(node.datacenter)) datacenters.set(node.datacenter, new Map());
    const racks = datacenters.get(node.datacenter);
    if (!racks.has(node.rack)) racks.set(node.rack, []);
    racks.get(node.rack).push(node);
  }
  return el(
    'div',
    {class: 'map'},
    [...datacenters].sort().map(([name, racks]) =>
      el(
        'div',
        {class: 'datacenter'},
        el('h3', {}, name),
        el(
          'div',
          {class: 'racks'},
          [...racks].sort().map(([rack, of]) =>
            el(
              'div',
              {class: 'rack'},
              el('h4', {}, rack),
              of.map(node => nodeTile(node, atMs)),
            ),
          ),
        ),
      ),
    ),
  );
}

function nodeDetail(node, nowMs) {
  const rows = [
    ['State', node.health + (node.adminState ? `, admin state: ${node.adminState}` : '')],
    ['Location', `${node.datacenter}, ${node.rack}` + (node.machine ? `, ${node.machine}` : '')],
    ['Address', node.endpoint],
    ['Used', `${bytes(node.usedBytes)} of ${bytes(node.capacityBytes)}`],
    ['Last heartbeat', node.lastHeartbeatMs ? ago(node.lastHeartbeatMs, nowMs) : 'none recently'],
  ];
  if (node.problem) rows.push(['Reported problem', node.problem]);
  if (node.lastHeartbeatMs) {
    rows.push(
      ['Requests in flight', number(node.requestsInFlight)],
      ['Reads, p99', (node.readP99Us / 1000).toFixed(2) + ' ms'],
      ['Durable writes, p99', (node.writeP99Us / 1000).toFixed(2) + ' ms'],
      ['Scrubbed this round', node.scrubPermille < 0 ? 'Checking for damage' : percent(node.scrubPermille / 1000)],
      ['Found corrupt', number(node.corruptCount)],
      ['Up since', time(node.startedMs)],
    );
  }
  return pairs(rows);
}
