package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Copies files to and from a bucket with the CLI.
 */
final class TransferScenario {
    private static final int IN_PARTS = 40_000_000;

    private final String data;
    private final Path folder;
    private final String bucket;

    /**
 * Creates the scenario.
 * @param folder a new directory
 * @param bucket the name of a bucket that does not exist yet
 */
    TransferScenario(Path data, Path folder, String bucket) {
        this.data = data.toString();
        this.folder = folder;
        this.bucket = "s3://" + bucket;
    }

    void run() throws IOException {
        Path tree = folder.resolve("tree");
        write(tree.resolve("large"), IN_PARTS);
        write(tree.resolve("a b/\u00e4"), 1_000);
        write(tree.resolve("a b/empty"), 0);
        var _ = said("mb", bucket);
        assertThat(said("ls")).contains("files");
        oneFile(tree);
        String there = bucket + "/copied";
        assertThat(said("cp", "-r", tree.toString(), there)).contains("3 of 3 files copied");
        assertThat(said("ls", there + "/")).contains("copied/a b/", "40,000,000  copied/large");
        assertThat(said("ls", "-r", there).lines()).hasSize(3);

        Path back = folder.resolve("back");
        assertThat(said("mirror", there, back.toString())).contains("3 of 3 files copied");
        assertThat(back.resolve("large")).hasSameBinaryContentAs(tree.resolve("large"));
        assertThat(back.resolve("a b/\u00e4")).hasSameBinaryContentAs(tree.resolve("a b/\u00e4"));
        assertThat(said("mirror", there, back.toString())).contains("0 of 0", "3 unchanged");

        write(back.resolve("a b/new"), 10);
        Files.delete(back.resolve("large"));
        assertThat(said("mirror", "--delete", "--dry-run", back.toString(), there).lines())
                .containsExactly("copy a b/new", "delete large");
        assertThat(said("mirror", "--delete", back.toString(), there))
                .contains("1 of 1 files copied", "2 unchanged, 1 deleted");
        assertThat(said("cp", "-r", there, bucket + "/again")).contains("3 of 3 files copied");

        directly(back, there);

        assertThat(said("rm", "-r", there)).contains("3 deleted");
        assertThat(said("ls", "-r", there)).isEmpty();
        assertThat(Commands.said(1, "mirror", "--delete", there, back.toString(), "--data", data))
                .contains("refusing to delete everything");
        assertThat(back.resolve("a b/new")).exists();
    }

    /**
 * Uses {@code --direct}, which bypasses the cluster's gateway.
 */
    private void directly(Path tree, String there) throws IOException {
        write(tree.resolve("direct"), 3_000_000);
        assertThat(said("mirror", tree.toString(), there, "--direct")).contains("1 of 1", "3 unchanged");
        Path back = folder.resolve("direct");
        assertThat(said("cp", there + "/direct", back.toString(), "--json"))
                .contains("\"copied\":1,\"failed\":0,\"bytes\":3000000");
        assertThat(back).hasSameBinaryContentAs(tree.resolve("direct"));
        assertThat(said("rm", there + "/direct", "--direct", "--json")).contains("{\"deleted\":1}");
        Files.delete(tree.resolve("direct"));
    }

    private void oneFile(Path tree) {
        Path file = tree.resolve("a b/\u00e4");
        assertThat(said("cp", file.toString(), bucket + "/one/")).contains("1 of 1 files copied");
        Path back = folder.resolve("one");
        assertThat(said("cp", bucket + "/one/\u00e4", back.toString())).contains("1 of 1");
        assertThat(back).hasSameBinaryContentAs(file);
        assertThat(said("rm", bucket + "/one/\u00e4")).contains("1 deleted");
        assertThat(Commands.said(1, "rm", bucket + "/one/\u00e4", "--data", data))
                .contains("there is no such object");
    }

    private static void write(Path file, int size) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, Objects.content(file.getFileName().toString(), size));
    }

    private String said(String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "--data";
        all[arguments.length + 1] = data;
        return Commands.said(all);
    }
}
