package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.config.GatewayConfig;
import java.lang.reflect.RecordComponent;
import java.util.Map;

/** Derives test configurations without repeating every component of {@link GatewayConfig}. */
final class ConfigChanges {
    private ConfigChanges() {}

    /** Returns a copy with other values for the named components. */
    static GatewayConfig apply(GatewayConfig base, Map<String, Object> changes) {
        RecordComponent[] components = GatewayConfig.class.getRecordComponents();
        assertThat(components).extracting(RecordComponent::getName).containsAll(changes.keySet());
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < components.length; i++) {
                types[i] = components[i].getType();
                values[i] =
                        changes.getOrDefault(
                                components[i].getName(), components[i].getAccessor().invoke(base));
            }
            return GatewayConfig.class.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
