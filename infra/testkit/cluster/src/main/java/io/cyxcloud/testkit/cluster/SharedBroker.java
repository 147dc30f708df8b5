package io.cyxcloud.testkit.cluster;

import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that resolves {@link TestBroker} parameters to one broker per JVM. The broker
 * has all topics and no other role connects to it. Tests must not stop it.
 */
public final class SharedBroker implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestBroker.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Path directory = SharedResources.directory(context);
        return SharedResources.get(context, TestBroker.class, () -> TestBroker.start(directory));
    }
}
