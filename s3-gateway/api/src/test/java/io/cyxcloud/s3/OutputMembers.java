package io.cyxcloud.s3;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.core.protocol.MarshallingType;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.services.s3.model.S3Response;

/**
 * The output members of the SDK's model, named as in {@code ListObjects.Contents.Owner.ID}, and
 * those of them that a client has received. Only members without children count. Thread-safe.
 */
final class OutputMembers implements ExecutionInterceptor {
    private final Set<String> filled = ConcurrentHashMap.newKeySet();

    /** Returns the members of an operation in the SDK's model. */
    static Set<String> of(String operation) {
        try {
            Class<?> response =
                    Class.forName(S3Response.class.getPackageName() + "." + operation + "Response");
            Set<String> members = new TreeSet<>();
            for (SdkField<?> field :
                    ((SdkPojo) response.getMethod("builder").invoke(null)).sdkFields()) {
                addModel(operation + "." + field.memberName(), field, members);
            }
            return members;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read the model of " + operation, e);
        }
    }

    private static void addModel(String path, SdkField<?> field, Set<String> members) {
        if (field.marshallingType().equals(MarshallingType.LIST)) {
            addModel(path, field.getTrait(ListTrait.class).memberFieldInfo(), members);
            return;
        }
        List<SdkField<?>> children =
                field.marshallingType().equals(MarshallingType.SDK_POJO)
                        ? field.constructor().get().sdkFields()
                        : List.of();
        if (children.isEmpty()) {
            members.add(path);
        }
        children.forEach(child -> addModel(path + "." + child.memberName(), child, members));
    }

    /** Returns whether any response so far had a value for the member that is not empty. */
    boolean isFilled(String member) {
        return filled.contains(member);
    }

    @Override
    public void afterUnmarshalling(
            Context.AfterUnmarshalling context, ExecutionAttributes attributes) {
        addValue(attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME), context.response());
    }

    private void addValue(String path, @Nullable Object value) {
        switch (value) {
            case null -> {}
            case SdkPojo parent when !parent.sdkFields().isEmpty() ->
                    parent.sdkFields()
                            .forEach(field ->
                                    addValue(
                                            path + "." + field.memberName(),
                                            field.getValueOrDefault(parent)));
            case List<?> list -> list.forEach(item -> addValue(path, item));
            case Map<?, ?> map -> map.values().forEach(item -> addValue(path, item));
            case String text when text.isEmpty() -> {}
            default -> filled.add(path);
        }
    }
}
