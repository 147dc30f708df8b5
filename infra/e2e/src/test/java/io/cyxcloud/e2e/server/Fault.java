package io.cyxcloud.e2e.server;

import io.cyxcloud.e2e.server.FaultHarness.Layout;
import io.cyxcloud.testkit.FileDamage;
import java.time.Duration;
import java.util.EnumSet;

/** The faults that {@link FaultHarness} injects. Each is within what the cluster must tolerate. */
@SuppressWarnings("ImmutableEnumChecker") // the scripts have no state
enum Fault {
    KILL(Scope.MACHINE, on -> on.crash(on::observeMachineLoss)),
    NEW_ADDRESS(Scope.NETWORK, on -> on.crash(on.machine()::changeAddress)),
    PAUSE(Scope.MACHINE, Injection::pause),
    ROLLING_RESTART(Scope.HANDOVER, Injection::restartEach),
    SKEWED_CLOCK(Scope.MACHINE, Injection::skewClock),

    POWER_CUT_OF_ONE_MACHINE(Scope.MACHINE, on -> on.crash(on.machine()::cutPower)),
    POWER_CUT(Scope.CLUSTER, on -> on.cutPower(() -> {})),
    POWER_CUT_DESTROYS_DISK(Scope.CLUSTER, on -> on.cutPower(on.disk()::replace)),
    POWER_CUT_AFTER_KEY_CHANGES(Scope.CLUSTER, KeyChanges::survivePowerCut),
    POWER_CUT_AFTER_TRUNCATION(Scope.CLUSTER, Injection::cutPowerAfterTruncation),
    POWER_CUT_DURING_CHECKPOINTS(Scope.CLUSTER, Injection::cutPowerDuringCheckpoints),
    POWER_CUT_DURING_WRITE_BACK(Scope.CLUSTER, Injection::cutPowerDuringWriteBack),
    POWER_CUT_DURING_REPAIR(Scope.CLUSTER, Injection::cutPowerTwice),

    LOG_DAMAGE(Scope.CLUSTER, on -> on.crashAll(() -> CommandLogDamage.apply(on.allDisks()))),
    BIT_FLIPS(Scope.CLUSTER, on -> on.crashAll(() -> on.damage(FileDamage.FLIPPED, 1))),
    DAMAGE_AFTER_STOP(Scope.MACHINE, on -> on.restart(on.machine(), on::damage)),
    DAMAGE_AFTER_CRASH(Scope.CLUSTER, on -> on.crashAll(on::damage)),
    DAMAGE_WHILE_RUNNING(Scope.DISK, Injection::damageWhileRunning),

    FULL_DISK(Scope.DISK, on -> on.failDisk(on.disk()::fill, on.disk()::free)),
    FROZEN_DISK(Scope.DISK, on -> on.failDisk(on.disk()::freeze, on.disk()::thaw)),
    READ_ONLY_DISK(
            Scope.MACHINE,
            on -> on.failDisk(on.disk()::turnReadOnly, () -> on.crash(on.disk()::remount))),
    SLOW_DISK(Scope.DISK, Injection::slowDisk),
    SLOW_MACHINE(Scope.NETWORK, Injection::slowMachine),

    ISOLATION(Scope.NETWORK, Injection::isolate),
    ONE_WAY_PARTITION(Scope.NETWORK, Injection::blockInbound),
    BLOCKED_PORT(Scope.NETWORK, on -> on.blockPort("DROP")),
    REFUSED_PORT(Scope.NETWORK, on -> on.blockPort("REJECT")),
    CUT_LINK(Scope.NETWORK, Injection::cutLink),
    CUT_LINK_THEN_FROZEN_LOG(Scope.NETWORK_AND_DISK, Injection::cutLinkThenFreezeLog),
    FLAPPING_LINK(Scope.NETWORK, Injection::flapLink),
    PACKET_LOSS(Scope.NETWORK, Injection::losePackets);

    /** What a fault takes away, which decides where it applies and how long requests may wait. */
    private enum Scope {
        DISK,
        MACHINE,
        NETWORK,
        /** The cluster must recover from both, but has no bound for two faults at once. */
        NETWORK_AND_DISK,
        HANDOVER,
        CLUSTER
    }

    /** Begins a fault and ends it. All servers run before and afterwards. */
    private interface Script {
        void run(Injection on) throws Exception;
    }

    private final Scope scope;
    private final Script script;

    Fault(Scope scope, Script script) {
        this.scope = scope;
        this.script = script;
    }

    void inject(Injection on) throws Exception {
        script.run(on);
    }

    /** Returns whether shards may be damaged in a way that only reading them reveals. */
    boolean damagesShards() {
        return EnumSet.of(
                        POWER_CUT_DURING_REPAIR,
                        BIT_FLIPS,
                        DAMAGE_AFTER_STOP,
                        DAMAGE_AFTER_CRASH,
                        DAMAGE_WHILE_RUNNING)
                .contains(this);
    }

    boolean restartsAll() {
        return scope == Scope.CLUSTER || scope == Scope.HANDOVER;
    }

    /** Returns whether the victim's process runs on. */
    boolean sparesProcess() {
        return switch (this) {
            case PAUSE -> true;
            case NEW_ADDRESS, SLOW_DISK, SLOW_MACHINE -> false;
            default -> scope != Scope.MACHINE && !restartsAll();
        };
    }

    boolean appliesTo(Layout layout) {
        return layout.machineCount() > 1
                || EnumSet.of(Scope.DISK, Scope.MACHINE, Scope.CLUSTER).contains(scope);
    }

    /** Returns whether the outage is within the target. There is none while no server runs. */
    boolean allows(Layout layout, Duration outage, int failedCount) {
        boolean isShort = outage.compareTo(ServerCluster.OUTAGE_MAX) <= 0;
        return switch (scope) {
            case DISK, NETWORK -> isShort;
            case MACHINE -> isShort || layout.machineCount() == 1;
            case HANDOVER -> outage.toMillis() <= 3_000 && failedCount == 0;
            case NETWORK_AND_DISK -> outage.dividedBy(2).compareTo(ServerCluster.OUTAGE_MAX) <= 0;
            case CLUSTER -> true;
        };
    }
}
