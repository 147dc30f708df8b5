// Prints the outcomes of tests as `.ci/clients` counts them.
import {inspect} from 'node:util';

export default async function* report(events) {
  for await (const {type, data} of events) {
    const title = () => `console: ${data.name} (${(data.details.duration_ms / 1000).toFixed(1)} s)`;
    if (type === 'test:fail') yield `FAIL ${title()}: ${inspect(data.details.error.cause ?? data.details.error)}\n`;
    else if (type === 'test:pass') yield data.skip ? `skip ${title()}: ${data.skip}\n` : `ok   ${title()}\n`;
    else if (type === 'test:diagnostic' && !/^\w+ [\d.]+$/.test(data.message)) yield `     ${data.message}\n`;
  }
}
