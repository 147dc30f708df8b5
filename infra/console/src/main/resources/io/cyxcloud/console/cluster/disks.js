// Disks and machines: drain, replace, remove, maintenance, and adding a machine.
// A cluster of servers has machines, whose drains also move log replicas. Other clusters have only nodes.
import {bytes, can, card, el, get, post, refresh} from '../page.js';
import {actions, button, confirm, copyable, dialog, field, heading, input, live, select, table} from '../ui.js';
import {meter} from './map.js';
import {readStatus, toleranceCard} from './status.js';

const TOKEN_LIFETIMES = [
  ['10m', '10 minutes'],
  ['1h', '1 hour'],
  ['1d', '1 day'],
];

const readMachines = signal =>
  get('machines', {}, signal).then(
    list => list.machines,
    failure => (failure.status === 409 ? null : Promise.reject(failure)),
  );

export function disks(container, _parameters, signal) {
  container.replaceChildren(
    heading('Disks and machines', can('createJoinToken') && button('Add a machine', addMachine, {class: 'primary'})),
    live(async () => {
      const [status, machines] = await Promise.all([readStatus(signal), readMachines(signal)]);
      const nodes = status.disks.filter(node => node.adminState !== 'removed');
      for (const node of nodes.filter(one => one.adminState === 'drain'))
        node.progress = (await get('disks/show', {disk: node.id}, signal)).progress;
      return [
        toleranceCard(status),
        machines ? machines.map(machine => machineCard(machine, nodes)) : nodesCard(nodes),
      ];
    }, signal),
  );
}

/** Returns a button for an endpoint, if the user may call it. The page is reloaded unless the work is cancelled. */
const control = (endpoint, label, name, work) =>
  can(endpoint) &&
  button(label, async () => (await work()) !== null && refresh(), {
    'aria-label': `${label} ${name}`,
    class: label === 'Remove' ? 'danger' : null,
  });

function stateCell(node, fallback) {
  const state =
    {drain: 'draining', offline: 'drained', maintenance: 'in maintenance'}[node?.adminState] ??
    node?.health ??
    fallback;
  const kind = {healthy: 'healthy', failed: 'unavailable'}[state] ?? 'degraded';
  return [
    el('span', {class: 'badge ' + kind}, state),
    [node?.problem, node?.progress].filter(Boolean).map(line => el('p', {class: 'quiet-text'}, line)),
  ];
}

const usedCell = node => node && [`${bytes(node.usedBytes)} of ${bytes(node.capacityBytes)}`, meter(node)];

function machineCard(machine, nodes) {
  const rows = machine.disks.map(disk => ({...disk, node: nodes.find(node => node.id === disk.name)}));
  return card(
    `Machine ${machine.name}`,
    el(
      'div',
      {class: 'row'},
      `${machine.address}, ${machine.state}, ${machine.responding ? 'responding' : 'not responding'}`,
      actions(memberControls(machine, !machine.responding)),
    ),
    table(
      'Disks of ' + machine.name,
      [
        {title: 'Disk', cell: disk => disk.name},
        {
          title: 'Path',
          cell: disk => [
            el('span', {class: 'mono'}, disk.path),
            disk.metadataOnly && ' (metadata)',
            disk.logReplica && ' (log replica)',
          ],
        },
        {
          title: 'State',
          cell: disk =>
            stateCell(
              disk.node,
              disk.metadataOnly && disk.state === 'active' && machine.responding ? 'healthy' : disk.state,
            ),
        },
        {title: 'Used', cell: disk => usedCell(disk.node)},
        {
          title: 'Actions',
          unseen: true,
          cell: disk =>
            disk.state === 'replaced'
              ? removeControl(disk.name, true)
              : actions(
                  disk.node && maintenanceControl(disk.node),
                  control('drainMachine', 'Replace', disk.name, () => explainReplacement(machine, disk)),
                  memberControls(
                    disk,
                    disk.metadataOnly ? disk.state === 'failed' : !disk.node || disk.node.health === 'failed',
                  ),
                ),
        },
      ],
      rows,
    ),
  );
}

const removeControl = (name, isDown) => control('removeMachine', 'Remove', name, () => removeMember(name, isDown));

const memberControls = ({name, state}, isDown) => [
  state === 'draining'
    ? control('cancelMachineDrain', 'Return to service', name, () => post('machines/cancel-drain', {name}))
    : control('drainMachine', 'Drain', name, () => drain(name, unused => post('machines/drain', {name, unused}))),
  (state === 'draining' || isDown) && removeControl(name, isDown),
];

const nodesCard = nodes =>
  card(
    'Separately run disks',
    table(
      'Separately run disks',
      [
        {title: 'Disk', cell: node => node.id},
        {title: 'Location', cell: node => [node.datacenter, node.rack, node.machine].filter(Boolean).join(', ')},
        {title: 'State', cell: stateCell},
        {title: 'Used', cell: usedCell},
        {title: 'Actions', unseen: true, cell: node => actions(maintenanceControl(node), nodeControls(node, nodes))},
      ],
      nodes,
    ),
  );

const nodeControls = ({id: node, adminState, health}, nodes) => [
  ['drain', 'offline'].includes(adminState)
    ? control('cancelDiskDrain', 'Return to service', node, () => post('disks/cancel-drain', {disk: node}))
    : [
        control('replaceDisk', 'Replace', node, () => replaceNode(node, nodes)),
        control('drainDisk', 'Drain', node, () => drain(node, unused => post('disks/drain', {disk: node, unused}))),
      ],
  (adminState === 'offline' || health === 'failed') &&
    control('removeDisk', 'Remove', node, () =>
      confirm({
        title: `Remove ${node}?`,
        text: 'The cluster stops counting on any shards that it still has.',
        action: 'Remove',
        typed: node,
        submit: () => post('disks/remove', {disk: node}),
      }),
    ),
];

function maintenanceControl({id: node, adminState}) {
  if (adminState === 'maintenance')
    return control('endMaintenance', 'End maintenance', node, () => post('disks/end-maintenance', {disk: node}));
  return (
    !adminState &&
    control('startMaintenance', 'Maintenance', node, () =>
      dialog({
        title: `Maintenance of ${node}`,
        action: 'Start maintenance',
        submit: ({duration}) => post('disks/start-maintenance', {disk: node, duration}),
        content: field(
          'Duration',
          input('duration', {required: true, value: '1h'}),
          'Up to 7d. Its shards are not rebuilt while it is down during this time.',
        ),
      }),
    )
  );
}

const unusedField = () =>
  field(
    'Unused storage classes',
    input('unused'),
    'Optional. These classes need not fit on the remaining disks. Separate them with commas.',
  );
const names = text => text.split(/[\s,]+/).filter(Boolean);

const drain = (name, start) =>
  confirm({
    title: `Drain ${name}?`,
    action: 'Drain',
    submit: ({unused}) => start(names(unused)),
    text: [
      el('p', {}, 'Its data is copied to other disks. Afterwards you can remove it, or return it to service.'),
      unusedField(),
    ],
  });

function replaceNode(node, nodes) {
  const others = nodes.filter(one => one.id !== node && !one.adminState).sort((a, b) => a.usedBytes - b.usedBytes);
  return confirm({
    title: `Replace ${node}?`,
    action: 'Replace',
    submit: ({successor, unused}) => post('disks/replace', {disk: node, successor, unused: names(unused)}),
    text: [
      field(
        'Successor',
        select(
          'successor',
          others.map(one => one.id),
        ),
        `Start the new disk first. It receives the shards, and ${node} is then removed.`,
      ),
      unusedField(),
    ],
  });
}

/** A server replaces a disk by itself, when it finds an empty one at the same path. */
async function explainReplacement(machine, disk) {
  const {safeToPullDisk, diskAdvice} = await readStatus();
  return dialog({
    title: `Replace ${disk.name}`,
    content: [
      el('p', {class: safeToPullDisk ? null : 'reason'}, diskAdvice),
      el(
        'ol',
        {},
        el('li', {}, 'Replace one disk at a time. Pull a working disk only while that is safe.'),
        el(
          'li',
          {},
          `On ${machine.name}, mount an empty file system at `,
          el('code', {}, disk.path),
          ", owned by the server's user. No restart is needed.",
        ),
        el(
          'li',
          {},
          'Keep the old disk until the shards are rebuilt, and this page says that it is safe to replace a disk again.',
        ),
      ),
    ],
  });
}

async function removeMember(name, isDown) {
  const removed = await confirm({
    title: `Remove ${name}?`,
    action: 'Remove',
    typed: name,
    submit: ({lost}) => post('machines/remove', {name, lost}),
    text: [
      el('p', {}, 'It can never rejoin the cluster with its data. A drain must have finished.'),
      isDown && field('It is lost for good, so remove it without a drain', input('lost', {type: 'checkbox'})),
    ],
  });
  if (removed?.nextStep) await dialog({title: `${name} is removed`, content: el('p', {}, removed.nextStep)});
  return removed;
}

async function addMachine() {
  const title = 'Add a machine';
  if (!(await readMachines())) {
    return dialog({
      title,
      content: el(
        'p',
        {},
        'This cluster runs separate roles. Issue a disk certificate with ',
        el('code', {}, 'cyxcloud pki'),
        ', and start ',
        el('code', {}, 'cyxcloud role disk'),
        ' on the new machine. It then appears here.',
      ),
    });
  }
  const invitation = await dialog({
    title,
    action: 'Create token',
    submit: ({expires}) => post('machines/join-token', {expires}),
    content: field(
      'Valid for',
      select('expires', TOKEN_LIFETIMES, '1h'),
      "The token admits one machine, which receives the cluster's keys. Keep it secret.",
    ),
  });
  if (invitation)
    await dialog({
      title,
      wide: true,
      content: [
        el('p', {}, 'Run this on the new machine, with one directory per disk.'),
        copyable('Command', invitation.command),
      ],
    });
}
