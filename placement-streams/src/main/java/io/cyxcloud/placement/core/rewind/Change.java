package io.cyxcloud.placement.core.rewind;

import io.cyxcloud.events.query.ListedObject;

/**
 * The difference between a key's entries in a past listing and in the current listing.
 */
public sealed interface Change {
    String key();

    /**
 * The object existed at the past time and no longer does.
 */
    record Gone(ListedObject then) implements Change {
        @Override
        public String key() {
            return then.key();
        }
    }

    /**
 * The object has been written since. A listing does not show whether its content differs.
 */
    record Written(ListedObject then, ListedObject now) implements Change {
        @Override
        public String key() {
            return now.key();
        }
    }

    /**
 * The object did not exist at the past time and does now.
 */
    record Added(ListedObject now) implements Change {
        @Override
        public String key() {
            return now.key();
        }
    }
}
