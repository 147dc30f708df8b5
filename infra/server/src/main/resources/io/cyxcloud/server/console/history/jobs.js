// The running and recent jobs of this console.
import {el, get, number, post, time} from '../page.js';
import {button, confirm, empty, heading, live, table} from '../ui.js';

const stop = ({id, description}) => confirm({
  title: 'Stop this job?', text: `${description}. The changes that it has made remain.`, action: 'Stop', submit: () => post('jobs/cancel', {id}),
});

const COLUMNS = [
  {title: 'Job', cell: job => job.description},
  {title: 'Started', cell: job => `${time(job.startedMs)} by ${job.caller}`},
  {title: 'State', cell: job => job.state.toLowerCase()},
  {title: 'Progress', cell: job => job.message || `${number(job.done)}${job.total ? ' of ' + number(job.total) : ''} done`},
  {title: 'Actions', unseen: true, cell: job => job.state === 'RUNNING' && button('Stop', () => stop(job), {'data-key': job.id})},
];

export function jobs(container, parameters, signal) {
  container.replaceChildren(heading('Jobs'), el('div', {class: 'card'}, live(async () => {
    const list = await get('jobs', {}, signal);
    return list.jobs.length ? table('Jobs', COLUMNS, list.jobs) : empty('There are no jobs. Long work, such as a restore, appears here when you start it.');
  }, signal)));
}
