package io.cyxcloud.cli.status;

import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.cluster.ClusterApi;
import io.cyxcloud.cli.options.AdminOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the failures that each storage class tolerates with the current cluster map. */
@Command(name = "classes", description = "Show the fault tolerance of each storage class.")
public final class ClassesCommand implements Callable<Integer> {
    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Mixin private AdminOptions options = new AdminOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ClusterApi.Rows classes = options.call(ClusterApi.CLASSES, None.VALUE);
        if (json) {
            classes.rows().forEach(System.out::println);
        } else {
            System.out.print(classes.report());
        }
        return 0;
    }
}
