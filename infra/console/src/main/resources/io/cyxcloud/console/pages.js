// The pages of the console. Each is loaded on first use.
//
// A module's export `name` is called with (container, parameters, signal). It fills the container, which must get an h1,
// and may be async. The signal is aborted when the user leaves. A thrown error replaces the page.
// `tab` lists a page in its section, `needs` is the id of an endpoint that the user must be allowed to call, and
// `moment` shows the as-of slider.

/** `key` opens a section after `g`. */
export const SECTIONS = [
  {
    title: 'Buckets',
    key: 'b',
    pages: [
      {path: 'buckets', module: 'buckets/list.js', name: 'buckets', tab: 'Buckets'},
      {path: 'jobs', module: 'history/jobs.js', name: 'jobs', tab: 'Jobs', needs: 'listJobs'},
      {
        path: 'targets',
        module: 'buckets/targets.js',
        name: 'targets',
        tab: 'Notification targets',
        needs: 'listNotificationTargets',
      },
      {path: 'bucket', module: 'buckets/settings.js', name: 'settings'},
      {path: 'objects', module: 'objects/browse.js', name: 'objects'},
      {path: 'object', module: 'objects/object.js', name: 'object'},
    ],
  },
  {
    title: 'History',
    key: 'h',
    pages: [
      {path: 'history', module: 'history/history.js', name: 'history', tab: 'History', needs: 'getHistoryWindow'},
      {path: 'snapshots', module: 'history/snapshots.js', name: 'snapshots', tab: 'Snapshots', needs: 'listSnapshots'},
      {path: 'purges', module: 'history/purges.js', name: 'purges', tab: 'Purges', needs: 'listPurges'},
    ],
  },
  {
    title: 'Identity',
    key: 'u',
    pages: [
      {path: 'users', module: 'identity/users.js', name: 'users', tab: 'Users', needs: 'listUsers'},
      {path: 'user', module: 'identity/users.js', name: 'user'},
      {path: 'groups', module: 'identity/groups.js', name: 'groups', tab: 'Groups', needs: 'listGroups'},
      {path: 'group', module: 'identity/groups.js', name: 'group', needs: 'listGroups'},
      {path: 'policies', module: 'identity/policies.js', name: 'policies', tab: 'Policies', needs: 'listPolicies'},
      {path: 'keys', module: 'identity/keys.js', name: 'ownKeys', tab: 'My access keys', needs: 'listOwnKeys'},
      {
        path: 'encryption',
        module: 'cluster/keys.js',
        name: 'encryption',
        tab: 'Encryption keys',
        needs: 'listEncryptionKeys',
      },
    ],
  },
  {
    title: 'Cluster',
    key: 'o',
    pages: [
      {
        path: 'overview',
        module: 'cluster/overview.js',
        name: 'overview',
        tab: 'Overview',
        needs: 'getStatus',
        moment: true,
      },
      {path: 'disks', module: 'cluster/disks.js', name: 'disks', tab: 'Disks and machines', needs: 'getStatus'},
      {
        path: 'capacity',
        module: 'cluster/capacity.js',
        name: 'capacity',
        tab: 'Capacity',
        needs: 'getCapacityForecast',
      },
      {
        path: 'background',
        module: 'cluster/background.js',
        name: 'background',
        tab: 'Background work',
        needs: 'getStatus',
      },
    ],
  },
  {
    title: 'Events',
    key: 'e',
    pages: [
      {path: 'events', module: 'events/events.js', name: 'events', tab: 'Events', needs: 'searchEvents'},
      {path: 'trace', module: 'events/trace.js', name: 'trace', tab: 'Trace', needs: 'traceRequests'},
      {path: 'audit', module: 'events/events.js', name: 'audit', tab: 'Audit', needs: 'searchEvents'},
    ],
  },
];
