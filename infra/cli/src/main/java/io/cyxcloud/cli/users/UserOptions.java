package io.cyxcloud.cli.users;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply.EntityDone;
import io.cyxcloud.events.identity.IdentityReply.IdentityDone;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.server.admin.identity.UserRegistry;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.util.UUID;
import picocli.CommandLine.Mixin;

/**
 * Options and shared logic for user commands: connects to metadata and turns rejections into
 * errors.
 */
final class UserOptions {
    /** An operation on the user registry. */
    interface RegistryAction<T> {
        T apply(UserRegistry registry) throws IOException;
    }

    @Mixin private BrokerOptions broker = new BrokerOptions();

    <T> T withRegistry(RegistryAction<T> work) throws InterruptedException, IOException {
        try (UserRegistry registry = UserRegistry.connect(broker.awaitCluster("user"))) {
            return work.apply(registry);
        } catch (MetadataUnavailableException e) {
            throw new OperatorException(
                    "metadata is unavailable ("
                            + e.getMessage()
                            + "); run 'cyxcloud user list' or 'cyxcloud user key list' later to"
                            + " check whether the change was applied",
                    e);
        }
    }

    /**
     * Executes a command and returns the updated user.
     *
     * @throws OperatorException if the command is rejected
     */
    UserRow execute(IdentityCommand.ForUser command) throws InterruptedException, IOException {
        return withRegistry(registry -> execute(registry, command));
    }

    static UserRow execute(UserRegistry registry, IdentityCommand.ForUser command) {
        return switch (registry.execute(command)) {
            case IdentityDone done -> done.user();
            case IdentityRejected rejected ->
                    throw new OperatorException(UserReport.explain(rejected));
            case EntityDone other ->
                    throw new IllegalStateException(
                            "unexpected outcome " + other + " for " + command);
        };
    }

    /**
     * Executes a command that changes a policy, a group or the limit of the log.
     *
     * @throws OperatorException if the command is rejected
     */
    void change(IdentityCommand command) throws InterruptedException, IOException {
        if (withRegistry(registry -> registry.execute(command))
                instanceof IdentityRejected rejected) {
            throw new OperatorException(UserReport.explain(rejected));
        }
    }

    static CommandId commandId() {
        return new CommandId(UUID.randomUUID());
    }
}
