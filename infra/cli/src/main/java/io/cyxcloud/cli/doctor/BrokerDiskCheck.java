package io.cyxcloud.cli.doctor;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.machine.log.BrokerDisks;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.BrokerDisk;
import java.util.List;

/** Checks the free space on the brokers' disks, as the brokers report it. Blocking. */
final class BrokerDiskCheck {
    private static final String SUBJECT = "broker disk";

    private BrokerDiskCheck() {}

    static List<Diagnosis> run(CyxConfig.Kafka config) throws InterruptedException {
        try (BrokerDisks brokers = new BrokerDisks(config)) {
            List<BrokerDisk> disks = brokers.read();
            return disks.isEmpty()
                    ? List.of(unknown("the brokers do not report it"))
                    : disks.stream().map(BrokerDiskCheck::of).toList();
        } catch (LogUnavailableException e) {
            return List.of(unknown(String.valueOf(e.getMessage())));
        }
    }

    private static Diagnosis of(BrokerDisk disk) {
        if (disk.isFull()) {
            return Diagnosis.problem(SUBJECT, disk.finding(), BrokerDisk.remedy());
        }
        return disk.isLow()
                ? Diagnosis.warning(SUBJECT, disk.finding(), BrokerDisk.remedy())
                : Diagnosis.ok(SUBJECT, disk.finding());
    }

    private static Diagnosis unknown(String reason) {
        return Diagnosis.warning(
                SUBJECT,
                "free space is unknown, so writes are not stopped before it runs out: " + reason,
                "use Kafka 3.3 or later and grant DESCRIBE on the cluster, or monitor the brokers'"
                        + " disks separately");
    }
}
