// The cluster pages, on a server with four disks. server.test.js changes the disks and machines of its own cluster.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {as, createUser, root} from './harness.js';

const NODE = 'm1-d1';

test('root sees the cluster, now and earlier', () =>
  as(root, async tab => {
    await tab.open('overview');
    await tab.see('What may fail right now');
    await tab.see('4 of 4');
    await tab.checkAccessibility('overview');
    await tab.page.locator(`[data-key="${NODE}"]`).click();
    await tab.see('Last heartbeat');
    await tab.click('Close');
    await (await tab.find('As of')).press('ArrowLeft');
    await tab.notSee('What may fail right now');
    await tab.see('Cluster map');
    await tab.click('Back to now');
    await tab.see('What may fail right now');
  }));

async function controlNode(tab) {
  await tab.open('disks');
  await tab.checkAccessibility('nodes');
  await tab.click('Maintenance ' + NODE);
  await tab.submit('Start maintenance');
  await tab.click('End maintenance ' + NODE, 'in maintenance');
  await tab.find('Drain ' + NODE, 'healthy');
  await tab.click('Drain ' + NODE);
  await tab.fill('Unused storage classes', 'NO_SUCH_CLASS');
  await assert.rejects(tab.submit('Drain'));
  await tab.click('Cancel');
}

test('root controls the nodes of a cluster without machines', () =>
  as(root, async tab => {
    await tab.page.setRequestInterception(true);
    tab.page.on('request', request =>
      request.url().endsWith('/machines') ? request.respond({status: 409, body: '{}'}) : request.continue(),
    );
    await controlNode(tab);
    await tab.see('Separately run disks');
  }));

test('root controls disks and rebalancing', () =>
  as(root, async tab => {
    await controlNode(tab);
    await tab.open('background');
    await tab.click('Pause rebalancing');
    await tab.click('Resume rebalancing');
    await tab.find('Pause rebalancing');
    await tab.checkAccessibility('background');
  }));

test('the capacity page draws a forecast', () =>
  as(root, async tab => {
    await tab.open('capacity');
    await tab.see('STANDARD');
    await tab.see('Full in');
    // A forecast needs hours of heartbeats. CapacityForecastTest covers its arithmetic.
    const samples = [0, 1, 2, 3].map(day => ({atMs: Date.UTC(2026, 0, 1 + day), usedBytes: (5 + day) * 2 ** 30}));
    const body = JSON.stringify({samples, freeBytes: 20 * 2 ** 30, growthBytesPerDay: 2 ** 30, daysLeft: 20});
    await tab.page.setRequestInterception(true);
    tab.page.on('request', request =>
      request.url().endsWith('/forecast') ? request.respond({body}) : request.continue(),
    );
    await tab.open('capacity');
    await tab.see('20 days');
    await tab.page.waitForSelector('.chart canvas');
    await tab.checkAccessibility('capacity');
  }));

test('a user with admin:GetStatus gets no controls, and one without it no pages', async () => {
  const pages = {disks: NODE, capacity: 'Full in', background: 'Newest checkpoint'};
  await as(await createUser('monitor', [{Effect: 'Allow', Action: 'admin:GetStatus', Resource: '*'}]), async tab => {
    for (const [page, text] of Object.entries(pages)) {
      await tab.open(page);
      await tab.see(text);
      assert.equal(await tab.page.$('main button'), null);
    }
  });
  await as(await createUser('guest'), async tab => {
    assert.equal(await tab.has('Cluster'), false);
    await tab.open('overview');
    await tab.see('No access');
  });
});
