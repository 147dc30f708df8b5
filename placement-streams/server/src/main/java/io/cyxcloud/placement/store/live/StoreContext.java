package io.cyxcloud.placement.store.live;

import io.cyxcloud.placement.store.CheckpointSource;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * The collaborators that all stores of an instance share.
 *
 * @param lossListener receives evidence that a changelog has lost committed records
 * @param loads limits how many stores load a checkpoint at once
 */
record StoreContext(
        StoreSettings settings,
        Changelogs changelogs,
        CheckpointSource checkpoints,
        Consumer<String> lossListener,
        Semaphore loads) {}
