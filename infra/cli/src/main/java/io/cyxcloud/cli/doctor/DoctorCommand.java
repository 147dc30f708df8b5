package io.cyxcloud.cli.doctor;

import io.cyxcloud.cli.doctor.Diagnosis.Grade;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.json.EventJson;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Diagnoses problems with an installation. */
@Command(
        name = "doctor",
        description = "Diagnose problems with this installation and suggest fixes.",
        footer = {
            "Checks the configuration, certificates, disks, flush times, limits, brokers, topics,"
                    + " durability and clocks. To check the health of stored data, use 'cyxcloud"
                    + " status' and 'cyxcloud verify'.",
            "Exit code: 0 if all checks pass, 1 otherwise."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class DoctorCommand implements Callable<Integer> {
    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Mixin private BrokerOptions broker = new BrokerOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (!broker.hasCluster()) {
            List<Diagnosis> stopped = new ArrayList<>(MachineChecks.run(List.of(broker.data())));
            stopped.add(
                    Diagnosis.problem(
                            "server",
                            "no server of this user runs"
                                    + (broker.isGiven() ? " on " + broker.data() : ""),
                            "start 'cyxcloud server', run this command as the server's user, or select a cluster with --config"));
            return print(stopped);
        }
        // An invalid configuration fails here, with its location in the message.
        CyxConfig config = broker.load("doctor");
        List<Path> directories =
                broker.server()
                        .map(server -> server.info().directories().stream().map(Path::of).toList())
                        .orElseGet(() -> MachineChecks.directories(config));
        List<Diagnosis> diagnoses = new ArrayList<>(MachineChecks.run(directories));
        diagnoses.addAll(CertificateChecks.run(config, Instant.now()));
        diagnoses.addAll(new BrokerChecks(config.kafka()).run());
        return print(diagnoses);
    }

    private int print(List<Diagnosis> diagnoses) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.print(EventJson.lines(diagnoses));
        } else {
            diagnoses.forEach(diagnosis -> out.println(text(diagnosis)));
        }
        out.flush();
        return diagnoses.stream().allMatch(diagnosis -> diagnosis.grade() == Grade.OK) ? 0 : 1;
    }

    private static String text(Diagnosis diagnosis) {
        return String.format(
                Locale.ROOT,
                "%-8s %-13s %s%s",
                diagnosis.grade() == Grade.OK ? "ok" : diagnosis.grade(),
                diagnosis.subject(),
                diagnosis.finding(),
                diagnosis.advice().isEmpty()
                        ? ""
                        : "\n" + " ".repeat(23) + "-> " + diagnosis.advice());
    }
}
