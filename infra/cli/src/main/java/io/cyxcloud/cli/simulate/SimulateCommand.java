package io.cyxcloud.cli.simulate;

import io.cyxcloud.cli.options.OutputFiles;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.repair.core.RepairBudget;
import io.cyxcloud.repair.core.RepairLimits;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.simulator.FaultRates;
import io.cyxcloud.simulator.Simulation;
import io.cyxcloud.simulator.SimulationOutcome;
import io.cyxcloud.simulator.SimulationPlan;
import io.cyxcloud.simulator.SimulationReport;
import io.cyxcloud.simulator.checkpoint.CheckpointSimulation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs the production placement and repair logic on a simulated cluster. */
@Command(
        name = "simulate",
        description = {
            "Run the production logic on a simulated cluster.",
            "Injects faults continuously, checks invariants at every step, and estimates durability"
                    + " from the measurements."
        },
        footer =
                "Exit code: 0 if all checks pass, 1 otherwise. The output is deterministic for the"
                        + " same options.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SimulateCommand implements Callable<Integer> {
    private static final int CHECKPOINT_OPERATIONS = 50_000;
    private static final double YEAR_MS = 365.25 * 24 * 3_600_000;

    @Option(
            names = "--years",
            defaultValue = "1",
            paramLabel = "N",
            description = "Simulated time in years. Default: ${DEFAULT-VALUE}.")
    private double years;

    @Option(
            names = "--machines",
            defaultValue = "100",
            paramLabel = "N",
            description = "Default: ${DEFAULT-VALUE}.")
    private int machines;

    @Option(
            names = "--datacenters",
            defaultValue = "5",
            paramLabel = "N",
            description = "Default: ${DEFAULT-VALUE}.")
    private int datacenters;

    @Option(
            names = "--racks",
            defaultValue = "4",
            paramLabel = "N",
            description = "Racks per datacenter. Default: ${DEFAULT-VALUE}.")
    private int racks;

    @Option(
            names = "--disks",
            defaultValue = "4",
            paramLabel = "N",
            description = "Disks per machine. Default: ${DEFAULT-VALUE}.")
    private int disks;

    @Option(
            names = "--chunks",
            defaultValue = "20000",
            paramLabel = "N",
            description = "Number of chunks, up to 16 million. Default: ${DEFAULT-VALUE}.")
    private int chunks;

    @Option(
            names = "--chunk-size",
            defaultValue = "4MiB",
            paramLabel = "SIZE",
            description = "Default: ${DEFAULT-VALUE}.")
    private String chunkSize;

    @Option(
            names = "--class",
            defaultValue = "STANDARD",
            paramLabel = "CLASS",
            description = "Storage class. Default: ${DEFAULT-VALUE}.")
    private String storageClass;

    @Option(
            names = "--afr",
            defaultValue = "0.04",
            paramLabel = "RATE",
            description = "Permanent failures per machine per year. Default: ${DEFAULT-VALUE}.")
    private double afr;

    @Option(
            names = "--disk-afr",
            defaultValue = "0.02",
            paramLabel = "RATE",
            description = "Failures per disk per year. Default: ${DEFAULT-VALUE}.")
    private double diskAfr;

    @Option(
            names = "--outages",
            defaultValue = "1",
            paramLabel = "RATE",
            description =
                    "Outages of a few minutes per machine per year. Racks use 1/10 of this rate and"
                            + " datacenters 1/20. Default: ${DEFAULT-VALUE}.")
    private double outages;

    @Option(
            names = "--rack-losses",
            defaultValue = "0",
            paramLabel = "RATE",
            description = "Permanent losses per rack per year. Default: ${DEFAULT-VALUE}.")
    private double rackLosses;

    @Option(
            names = "--replace-hours",
            defaultValue = "24",
            paramLabel = "N",
            description =
                    "Hours until a failed machine or disk is replaced. Default: ${DEFAULT-VALUE}.")
    private double replaceHours;

    @Option(
            names = "--grace-minutes",
            defaultValue = "15",
            paramLabel = "N",
            description = "Value of repair.grace in minutes. Default: ${DEFAULT-VALUE}.")
    private double graceMinutes;

    @Option(
            names = "--repairers",
            defaultValue = "1",
            paramLabel = "N",
            description =
                    "Number of repair processes, each with its own budget. Default:"
                            + " ${DEFAULT-VALUE}.")
    private int repairers;

    @Option(
            names = "--repair-rate",
            defaultValue = "50MiB",
            paramLabel = "SIZE",
            description = "Throughput of one repair, per second. Default: ${DEFAULT-VALUE}.")
    private String repairRate;

    @Option(
            names = "--seed",
            defaultValue = "1",
            paramLabel = "N",
            description = "Default: ${DEFAULT-VALUE}.")
    private long seed;

    @Option(
            names = "--plot",
            paramLabel = "FILE.svg",
            description = "Write a plot of redundancy over time to this file.")
    private @Nullable Path plot;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        if (plot != null) {
            OutputFiles.prepare(plot);
        }
        SimulationReport report = new SimulationReport(run(err));
        err.println("checkpoints: " + runCheckpointModel());
        err.flush();
        if (plot != null) {
            OutputFiles.replace(plot, report.svg());
        }
        out.print(json ? report.json() + "\n" : report.text());
        out.flush();
        return 0;
    }

    private SimulationOutcome run(PrintWriter err) {
        try {
            return new Simulation(plan())
                    .run(progress -> {
                        err.println(progress);
                        err.flush();
                    });
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new OperatorException("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private CheckpointSimulation.Outcome runCheckpointModel() {
        try {
            return CheckpointSimulation.run(seed, CHECKPOINT_OPERATIONS);
        } catch (IllegalStateException e) {
            throw new OperatorException("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private SimulationPlan plan() {
        StorageClass rules =
                StorageClass.ALL.stream()
                        .filter(one -> one.name().equals(storageClass.toUpperCase(Locale.ROOT)))
                        .findFirst()
                        .orElseThrow(
                                () -> new OperatorException("there is no class " + storageClass));
        return new SimulationPlan(
                seed,
                (long) (years * YEAR_MS),
                machines,
                datacenters,
                racks,
                disks,
                chunks,
                ByteSize.parse(chunkSize).toInt(),
                rules,
                new FaultRates(
                        afr,
                        diskAfr * disks,
                        outages / 2,
                        outages,
                        outages / 10,
                        outages / 4,
                        outages / 10,
                        outages / 20,
                        rackLosses,
                        outages,
                        outages * 4,
                        outages),
                (long) (replaceHours * 3_600_000),
                RepairLimits.of((long) (graceMinutes * 60_000)),
                RepairBudget.DEFAULT,
                repairers,
                ByteSize.parse(repairRate).bytes());
    }
}
