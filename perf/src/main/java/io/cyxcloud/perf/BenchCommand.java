package io.cyxcloud.perf;

import io.cyxcloud.perf.compare.BenchCompareCommand;
import io.cyxcloud.perf.compare.BenchCopyCommand;
import io.cyxcloud.perf.compare.BenchScaleCommand;
import io.cyxcloud.perf.disk.BenchStoreCommand;
import io.cyxcloud.perf.fold.BenchFoldCommand;
import io.cyxcloud.perf.kernel.BenchKernelsCommand;
import io.cyxcloud.perf.metadata.BenchFillCommand;
import io.cyxcloud.perf.metadata.BenchMetadataCommand;
import io.cyxcloud.perf.repair.BenchDisksCommand;
import io.cyxcloud.perf.repair.BenchRebalanceCommand;
import io.cyxcloud.perf.repair.BenchRepairCommand;
import io.cyxcloud.perf.retention.BenchChurnCommand;
import io.cyxcloud.perf.retention.BenchSpaceCommand;
import io.cyxcloud.perf.s3.BenchS3Command;
import io.cyxcloud.perf.transport.BenchTransportCommand;
import picocli.CommandLine.Command;

/** The {@code cyxcloud bench} command, which only groups its subcommands. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = "Measure throughput, latency and CPU time.",
        subcommands = {
            BenchS3Command.class,
            BenchCompareCommand.class,
            BenchCopyCommand.class,
            BenchScaleCommand.class,
            BenchKernelsCommand.class,
            BenchTransportCommand.class,
            BenchStoreCommand.class,
            BenchMetadataCommand.class,
            BenchFillCommand.class,
            BenchFoldCommand.class,
            BenchChurnCommand.class,
            BenchSpaceCommand.class,
            BenchRepairCommand.class,
            BenchRebalanceCommand.class,
            BenchDisksCommand.class
        })
public final class BenchCommand {}
