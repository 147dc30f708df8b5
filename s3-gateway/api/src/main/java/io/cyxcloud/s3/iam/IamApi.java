package io.cyxcloud.s3.iam;

import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.SigV4;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.policy.core.AccountMembers;
import io.cyxcloud.s3.policy.core.GlobalConditionValues;
import io.cyxcloud.s3.policy.core.Requester;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.AccountService;
import io.cyxcloud.s3.request.MinioApi;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Serves the IAM and STS query APIs: signed form requests with XML responses. Blocking and
 * thread-safe.
 *
 * @see <a href="https://docs.aws.amazon.com/IAM/latest/APIReference/">IAM's API reference</a>
 */
public final class IamApi implements AccountService {
    /** A service, selected by the request's Version parameter. */
    private record Service(String name, String namespace, IamOperations operations) {}

    private static final String IAM = "2010-05-08";
    private static final String STS = "2011-06-15";
    private static final Map<String, Service> SERVICES =
            Map.of(
                    IAM,
                    new Service(
                            "iam",
                            "https://iam.amazonaws.com/doc/2010-05-08/",
                            IamOperations.ofIam()),
                    STS,
                    new Service(
                            "sts",
                            "https://sts.amazonaws.com/doc/2011-06-15/",
                            IamOperations.ofSts()));

    /** Used for both services, because clients check only the error code. */
    private static final String ERROR_NAMESPACE = "https://iam.amazonaws.com/doc/2010-05-08/";

    /** Fits the largest document even if every character is percent-encoded. */
    private static final int FORM_BYTES_MAX = 64 << 10;

    private static final Authentication UNCHECKED =
            new Authentication.Anonymous(new PayloadMode.Unsigned());

    private final SigV4 signatures;
    private final Credentials credentials;
    private final IamDirectory directory;
    private final String account;
    private final LongSupplier nowMs;

    /**
     * Creates the API.
     *
     * @param regions the signing regions, as for S3 requests
     * @param account the owner id of root's account, which has all entities but tenants
     * @param nowMs supplies the current time in Unix ms
     */
    public IamApi(
            Regions regions,
            Credentials credentials,
            IamDirectory directory,
            String account,
            LongSupplier nowMs) {
        this.signatures = new SigV4(regions);
        this.credentials = credentials;
        this.directory = directory;
        this.account = account;
        this.nowMs = nowMs;
    }

    @Override
    public Reply handle(RequestHead head, RequestBody body, Peer peer, RequestContext context)
            throws IOException {
        try {
            byte[] form = Upload.of(body, head.headers(), UNCHECKED).readAll(FORM_BYTES_MAX);
            return Reply.xml(handle(head, form, peer, context));
        } catch (IamException e) {
            return rejection(e, context);
        } catch (IOException | RuntimeException e) {
            S3Exception known = S3ErrorMapper.toS3Exception(e);
            if (known == null) {
                throw e;
            }
            return rejection(IamError.of(known), context);
        }
    }

    /** Returns the operations as the access log names them, such as {@code iam:GetUser}. */
    public static Stream<String> operations() {
        return Stream.concat(
                Stream.of("sts:" + WebIdentitySessions.ACTION),
                SERVICES.values().stream()
                        .flatMap(api ->
                                api.operations().names().stream().map((api.name() + ":")::concat)));
    }

    @Override
    public MinioApi minio() {
        return directory.minio();
    }

    @Override
    public AccountMembers members() {
        return directory.members(account);
    }

    private String handle(RequestHead head, byte[] text, Peer peer, RequestContext context) {
        long now = nowMs.getAsLong();
        IamForm form = new IamForm(Query.parse(new String(text, StandardCharsets.UTF_8)));
        if (WebIdentitySessions.ACTION.equals(form.first("Action"))
                && STS.equals(form.first("Version"))) {
            return document(
                    form,
                    Objects.requireNonNull(SERVICES.get(STS)),
                    context,
                    out ->
                            WebIdentitySessions.handle(
                                    form,
                                    directory,
                                    account,
                                    new GlobalConditionValues(head, Requester.ANONYMOUS, peer, now),
                                    now,
                                    out));
        }
        Credential caller = signatures.verifyForm(head, text, credentials, now);
        context.set(caller);
        String action = form.required("Action");
        Service service = SERVICES.get(form.required("Version"));
        if (service == null) {
            throw IamError.INVALID_ACTION.failure(
                    "Could not find operation %s for version %s."
                            .formatted(action, form.required("Version")));
        }
        IamAudit audit =
                new IamAudit(
                        directory.audit(), service.name(), form, caller, peer, context.requestId());
        IamCall call =
                new IamCall(
                        service.name(),
                        form,
                        caller,
                        credentials.expiresMs(caller),
                        directory,
                        account,
                        new GlobalConditionValues(head, caller.requester(), peer, now),
                        now,
                        audit);
        return document(
                form,
                service,
                context,
                out -> audit.around(() -> service.operations().handle(call, out)));
    }

    private static String document(
            IamForm form, Service service, RequestContext context, Consumer<XmlWriter> result) {
        String action = form.required("Action");
        if (service.operations().names().contains(action)
                || action.equals(WebIdentitySessions.ACTION)) {
            context.setOperation(service.name(), action);
        }
        XmlWriter out = XmlWriter.document(action + "Response", service.namespace());
        result.accept(out.open(action + "Result"));
        return out.close().open("ResponseMetadata").text("RequestId", context.requestId()).finish();
    }

    private static Reply rejection(IamException rejected, RequestContext context) {
        IamError error = rejected.error();
        context.setDenial(rejected.denial());
        String document =
                XmlWriter.document("ErrorResponse", ERROR_NAMESPACE)
                        .open("Error")
                        .text("Type", error.status() < 500 ? "Sender" : "Receiver")
                        .text("Code", error.code())
                        .text("Message", String.valueOf(rejected.getMessage()))
                        .close()
                        .text("RequestId", context.requestId())
                        .finish();
        Map<String, String> headers = error.status() == 503 ? Map.of("Retry-After", "1") : Map.of();
        return new Reply.Document(error.status(), headers, document);
    }
}
