package io.cyxcloud.s3;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.protocol.MarshallLocation;
import software.amazon.awssdk.core.protocol.MarshallingType;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.core.traits.PayloadTrait;
import software.amazon.awssdk.core.traits.XmlAttributeTrait;
import software.amazon.awssdk.protocols.core.OperationInfo;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.S3Request;

/** The S3 API as the AWS SDK on the class path describes it, read by reflection. */
final class SdkModel {
    /**
     * One operation.
     *
     * @param uri the URI template without the bucket, such as {@code /{Key+}?acl}
     * @param members whether each may repeat, by the names that the gateway's table uses
     */
    record SdkOperation(
            String name, String method, String uri, SortedMap<String, Boolean> members) {}

    /** Conveniences that the SDK turns into the path and x-amz-copy-source before sending. */
    private static final Set<String> CLIENT_SIDE =
            Set.of(
                    "SourceBucket",
                    "SourceKey",
                    "SourceVersionId",
                    "DestinationBucket",
                    "DestinationKey");

    private SdkModel() {}

    /**
     * Lists the operations of the asynchronous client, because the synchronous one lacks
     * SelectObjectContent.
     */
    static List<SdkOperation> operations() {
        return Arrays.stream(S3AsyncClient.class.getMethods())
                .map(Method::getParameterTypes)
                .filter(types -> types.length > 0 && S3Request.class.isAssignableFrom(types[0]))
                .map(types -> types[0])
                .distinct()
                .map(SdkModel::operation)
                .sorted(Comparator.comparing(SdkOperation::name))
                .toList();
    }

    private static SdkOperation operation(Class<?> request) {
        try {
            Field binding =
                    Class.forName(
                                    request.getName().replace(".model.", ".transform.")
                                            + "Marshaller")
                            .getDeclaredField("SDK_OPERATION_BINDING");
            binding.setAccessible(true);
            OperationInfo info = (OperationInfo) binding.get(null);
            SortedMap<String, Boolean> members = new TreeMap<>();
            for (SdkField<?> field :
                    ((SdkPojo) request.getMethod("builder").invoke(null)).sdkFields()) {
                addMember(field, members);
            }
            String name = request.getSimpleName().replaceFirst("Request$", "");
            return new SdkOperation(name, info.httpMethod().name(), info.requestUri(), members);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read the model of " + request, e);
        }
    }

    private static void addMember(SdkField<?> field, Map<String, Boolean> members) {
        MarshallLocation location = field.location();
        boolean rawBody =
                field.containsTrait(PayloadTrait.class)
                        && !field.marshallingType().equals(MarshallingType.SDK_POJO);
        if (location == MarshallLocation.HEADER) {
            members.put(
                    field.locationName().toLowerCase(Locale.ROOT),
                    field.marshallingType().equals(MarshallingType.LIST));
        } else if (location == MarshallLocation.QUERY_PARAM) {
            members.put("?" + field.locationName(), false);
        } else if (location == MarshallLocation.PAYLOAD
                && !rawBody
                && !CLIENT_SIDE.contains(field.memberName())) {
            addElement("/" + field.locationName(), field, false, members);
        }
    }

    private static void addElement(
            String path, SdkField<?> field, boolean repeats, Map<String, Boolean> members) {
        if (field.marshallingType().equals(MarshallingType.LIST)) {
            ListTrait list = field.getTrait(ListTrait.class);
            if (!list.isFlattened()) {
                members.put(path, false);
            }
            String item = list.isFlattened() ? path : path + "/" + list.memberLocationName();
            addElement(item, list.memberFieldInfo(), true, members);
            return;
        }
        members.put(path, repeats);
        if (field.marshallingType().equals(MarshallingType.SDK_POJO)) {
            for (SdkField<?> child : field.constructor().get().sdkFields()) {
                // The only attribute is a grantee's xsi:type, which repeats its child's name.
                if (!child.containsTrait(XmlAttributeTrait.class) || !path.endsWith("/Grantee")) {
                    addElement(path + "/" + child.locationName(), child, false, members);
                }
            }
        }
    }
}
