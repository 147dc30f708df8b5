package io.cyxcloud.admin.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.status.core.Backlog;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.DiskAdvice;
import io.cyxcloud.admin.status.core.DiskStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.admin.status.core.LogRedundancy;
import io.cyxcloud.admin.status.core.RedundancySummary;
import io.cyxcloud.admin.status.core.RepairInFlight;
import io.cyxcloud.admin.status.core.Tolerance;
import io.cyxcloud.backup.purge.core.PendingPurges;
import io.cyxcloud.events.checkpoint.CheckpointEvent.CheckpointStatus;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.placement.api.query.ChunkCount;
import io.cyxcloud.placement.selection.core.Protection;
import io.cyxcloud.placement.selection.core.StoredSchemes;
import java.util.List;
import java.util.Locale;

/** Renders the cluster status as JSON for scripts and the console. Pure. */
public final class StatusJson {
    /** The limit on repairs listed individually. The count includes all repairs. */
    private static final int REPAIRS_SHOWN_MAX = 100;

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private StatusJson() {}

    public static ObjectNode of(ClusterStatus status) {
        ObjectNode json = of(status.verdict());
        json.put("atMs", status.atMs());
        json.put("epoch", status.map().epoch());
        if (!status.upgrade().isEmpty()) {
            json.put("upgrade", status.upgrade());
        }
        json.set("disks", of(status.disks()));
        json.putObject("capacity")
                .put("usedBytes", status.usedBytes())
                .put("totalBytes", status.capacityBytes());
        json.set("protection", protection(status));
        DiskAdvice.pulling(status)
                .ifPresent(advice ->
                        json.put("safeToPullDisk", advice.safe()).put("diskAdvice", advice.text()));
        RedundancySummary redundancy = status.redundancy();
        if (redundancy == null) {
            json.putNull("redundancy");
            json.putNull("encoding");
        } else {
            json.set("redundancy", redundancy(redundancy));
            json.set("encoding", encoding(status.storedSchemes()));
        }
        if (status.stored() == null) {
            json.putNull("stored");
        } else {
            json.putObject("stored")
                    .put("buckets", status.stored().bucketCount())
                    .put("objects", status.stored().objectCount())
                    .put("bytes", status.stored().sizeBytes())
                    .put("partitions", status.stored().layout().count())
                    .put(
                            "growthPhase",
                            status.stored().layout().phase().name().toLowerCase(Locale.ROOT));
        }
        PendingPurges purges = status.purges();
        if (purges == null) {
            json.putNull("purges");
        } else {
            ArrayNode removed =
                    json.putObject("purges")
                            .put("pending", purges.count())
                            .put("oldestAgeMs", purges.ageMs())
                            .put("waitingFor", purges.count() == 0 ? "" : purges.cause())
                            .putArray("removedMachines");
            purges.removedMachines(status.map()).forEach(removed::add);
        }
        ArrayNode alerts = json.putArray("alerts");
        for (Alert alert : status.alerts()) {
            alerts.addObject()
                    .put("kind", alert.kind().name().toLowerCase(Locale.ROOT))
                    .put("critical", alert.critical())
                    .put("message", alert.message());
        }
        json.set("repair", repair(status));
        ObjectNode backlogs = json.putObject("backlogs");
        for (Backlog backlog : status.backlogs()) {
            ObjectNode one = backlogs.putObject(backlog.kind().label());
            one.put("unit", backlog.kind().unit());
            one.putNull("amount").putNull("perSecond").putNull("secondsLeft");
            backlog.amount().ifPresent(amount -> one.put("amount", amount));
            backlog.perSecond().ifPresent(change -> one.put("perSecond", rounded(change)));
            backlog.secondsLeft().ifPresent(seconds -> one.put("secondsLeft", seconds));
        }
        json.set("log", of(status.log()));
        LogRedundancy replicas = status.logReplicas();
        json.set("logReplicas", replicas == null ? JSON.nullNode() : logReplicas(replicas));
        json.putObject("rates")
                .put("objectCommandsPerSecond", rounded(status.rates().objectCommands()))
                .put("shardEventsPerSecond", rounded(status.rates().shardEvents()));
        return json;
    }

    /** Renders the status of the log's backup. A time of 0 stands for never. */
    public static ObjectNode of(CheckpointStatus log) {
        return JSON.objectNode()
                .put("reportedMs", log.atMs())
                .put("bytes", log.logBytes())
                .put("bytesMax", log.logBytesMax())
                .put("checkpoint", log.checkpointNumber())
                .put("checkpointMs", log.checkpointMs())
                .put("checkpointBytes", log.checkpointBytes())
                .put("recoveryPointMs", log.recoveryPointMs())
                .put("purgedBeforeMs", log.purgedBeforeMs())
                .put("activity", log.activity())
                .put("failure", log.failure());
    }

    /** Renders one object per disk. */
    public static ArrayNode of(List<DiskStatus> disks) {
        ArrayNode json = JSON.arrayNode();
        disks.forEach(disk -> json.add(disk(disk)));
        return json;
    }

    /** Renders only the verdict, for a cluster whose details are unavailable. */
    public static ObjectNode of(HealthVerdict verdict) {
        ObjectNode json = JSON.objectNode();
        json.put("state", verdict.state().name().toLowerCase(Locale.ROOT));
        ArrayNode reasons = json.putArray("reasons");
        verdict.reasons().forEach(reasons::add);
        return json;
    }

    private static ObjectNode logReplicas(LogRedundancy log) {
        ObjectNode json =
                JSON.objectNode()
                        .put("count", log.replicaCount())
                        .put("inSync", log.inSyncCount())
                        .put("replicaLoss", log.replicaLoss().name().toLowerCase(Locale.ROOT))
                        .put("machineLoss", log.machineLoss().name().toLowerCase(Locale.ROOT))
                        .put("summary", log.summary());
        ArrayNode replicas = json.putArray("replicas");
        for (LogRedundancy.Replica replica : log.replicas()) {
            replicas.addObject()
                    .put("name", replica.name())
                    .put("brokerId", replica.id())
                    .put("live", replica.live())
                    .put("inSync", log.isInSync(replica))
                    .put("voter", replica.voter());
        }
        return json;
    }

    private static ObjectNode disk(DiskStatus disk) {
        ObjectNode json = JSON.objectNode();
        json.put("id", disk.info().id().value())
                .put("datacenter", disk.info().location().datacenter())
                .put("rack", disk.info().location().rack())
                .put("machine", disk.info().location().machine())
                .put("endpoint", disk.info().endpoint().toString())
                .put("health", disk.info().health().name().toLowerCase(Locale.ROOT))
                .put("capacityBytes", disk.capacityBytes())
                .put("usedBytes", disk.usedBytes())
                .put("lastHeartbeatMs", disk.lastHeartbeatMs())
                .put("problem", disk.problem());
        if (disk.info().adminState() != null) {
            json.put("adminState", disk.info().adminState().kind().name().toLowerCase(Locale.ROOT));
        }
        Heartbeat heartbeat = disk.heartbeat();
        if (heartbeat != null) {
            json.put("requestsInFlight", heartbeat.requestsInFlight())
                    .put("readP99Us", heartbeat.readP99Us())
                    .put("writeP99Us", heartbeat.writeP99Us())
                    .put("scrubPermille", heartbeat.scrubPermille())
                    .put("corruptCount", heartbeat.corruptCount())
                    .put("startedMs", heartbeat.startedMs())
                    .put("version", heartbeat.softwareVersion());
        }
        return json;
    }

    private static ObjectNode protection(ClusterStatus status) {
        Protection protection = status.protection();
        ObjectNode json = JSON.objectNode();
        json.put("scheme", status.disks().isEmpty() ? null : protection.scheme())
                .put("rawBytes", protection.rawBytes())
                .put("usableBytes", protection.usableBytes());
        for (Protection.Domains domains : Tolerance.of(status).domains()) {
            json.putObject(Protection.noun(domains.kind()) + "s")
                    .put("count", domains.count())
                    .put("dataSurvives", domains.dataSurvives())
                    .put("writesSurvive", domains.writesSurvive());
        }
        ArrayNode shared = json.putArray("sharedFileSystems");
        for (List<String> disks : protection.sharedFileSystems()) {
            disks.forEach(shared.addArray()::add);
        }
        status.summary().forEach(json.putArray("summary")::add);
        return json;
    }

    private static ObjectNode redundancy(RedundancySummary redundancy) {
        ObjectNode json = JSON.objectNode();
        json.put("chunks", redundancy.chunkCount())
                .put("bytes", redundancy.dataBytes())
                .put("fullyRedundant", redundancy.fullyRedundantCount())
                .put("settling", redundancy.settlingCount())
                .put("degraded", redundancy.degradedCount())
                .put("critical", redundancy.criticalCount())
                .put("lost", redundancy.lostCount())
                .put("recounting", redundancy.recounting())
                .put("ageMs", redundancy.ageMs());
        ArrayNode classes = json.putArray("classes");
        for (RedundancySummary.ClassLevels one : redundancy.classes()) {
            ArrayNode levels =
                    classes.addObject()
                            .put("name", one.storageClass())
                            .put("shards", one.shardCount())
                            .putArray("levels");
            for (ChunkCount level : one.levels()) {
                levels.addObject()
                        .put("shards", level.shardCount())
                        .put("available", level.availableCount())
                        .put("lossesSurvived", level.lossesSurvived())
                        .put("settling", level.settling())
                        .put("chunks", level.chunkCount())
                        .put("bytes", level.dataBytes());
            }
        }
        return json;
    }

    private static ObjectNode encoding(StoredSchemes stored) {
        ObjectNode json = JSON.objectNode().put("bytesLeft", stored.bytesLeft());
        ArrayNode schemes = json.putArray("schemes");
        for (StoredSchemes.Entry entry : stored.entries()) {
            schemes.addObject()
                    .put("storageClass", entry.coding().placementRules().label())
                    .put("scheme", entry.coding().scheme().family().label())
                    .put("bytes", entry.dataBytes())
                    .put("outdated", entry.outdated());
        }
        return json;
    }

    private static ObjectNode repair(ClusterStatus status) {
        ObjectNode json = JSON.objectNode();
        json.put("inFlight", status.repairs().size())
                .put("rebuiltInMinute", status.rebuiltInMinute())
                .put("failedInMinute", status.failedInMinute());
        ArrayNode commands = json.putArray("commands");
        for (RepairInFlight repair : status.repairs().stream().limit(REPAIRS_SHOWN_MAX).toList()) {
            ArrayNode targets =
                    commands.addObject()
                            .put("stream", repair.chunk().stream().value().toString())
                            .put("chunk", repair.chunk().index())
                            .put("reason", repair.reason())
                            .put("attempt", repair.attempt())
                            .put("atMs", repair.atMs())
                            .putArray("targets");
            repair.targets()
                    .forEach(target ->
                            targets.addObject()
                                    .put("shard", target.index())
                                    .put("disk", target.disk().value()));
        }
        return json;
    }

    private static double rounded(double rate) {
        return Math.round(rate * 10) / 10.0;
    }
}
