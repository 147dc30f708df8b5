package io.cyxcloud.placement.restore.core;

import io.cyxcloud.events.query.ListedObject;

/** The difference between a key's entries in a past listing and in the current listing. */
public sealed interface KeyChange {
    String key();

    /** The object existed at the past time and no longer does. */
    record Deleted(ListedObject past) implements KeyChange {
        @Override
        public String key() {
            return past.key();
        }
    }

    /** The object has been written since. A listing does not show whether its content differs. */
    record Overwritten(ListedObject past, ListedObject current) implements KeyChange {
        @Override
        public String key() {
            return current.key();
        }
    }

    /** The object did not exist at the past time and does now. */
    record Added(ListedObject current) implements KeyChange {
        @Override
        public String key() {
            return current.key();
        }
    }
}
