package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.OpenReport;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads the bodies that instances send about themselves: leases, polls and reports of open transactions. */
@Component
final class InstanceBodyReaders implements BodyReaders {

    /** The maximum lease duration, far longer than any instance needs. */
    private static final Duration MAX_LEASE = Duration.ofDays(1);

    private static final int MAX_DATABASES = 256;

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(
                LeaseRequest.class,
                InstanceBodyReaders::lease,
                PollRequest.class,
                InstanceBodyReaders::poll,
                OpenReport.class,
                InstanceBodyReaders::report);
    }

    private static LeaseRequest lease(JsonFields fields) {
        String channel = fields.optionalValue("channel", Identifiers::parseInstance);
        return new LeaseRequest(
                channel == null ? fields.rawText("url") : fields.optionalValue("url", InstanceBodyReaders::httpUrl),
                fields.optionalDuration("ttl", MAX_LEASE),
                channel,
                requireAtMost(
                        MAX_DATABASES, "databases", fields.optionalList("databases", InstanceBodyReaders::database)));
    }

    /** The coordinator never calls this URL, so allowed-urls does not apply; other instances forward calls to it. */
    private static String httpUrl(String text) {
        URI url = URI.create(text);
        if (!("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                || url.getRawAuthority() == null
                || url.getRawAuthority().contains("@")) {
            throw new IllegalArgumentException("it must be an http or https URL without a user name");
        }
        return text;
    }

    private static DatabaseRef database(JsonFields fields) {
        return new DatabaseRef(fields.value("id", BranchId::new).value(), fields.text("name", Texts.MAX_NAME));
    }

    private static PollRequest poll(JsonFields fields) {
        return new PollRequest(
                fields.value("participant", ParticipantName::new).value(),
                fields.value("channel", Identifiers::parseInstance),
                fields.index("slot", PollRequest.SLOTS),
                fields.optionalDuration("timeout", PollRequest.MAX_TIMEOUT),
                fields.optionalText("order", Texts.MAX_NAME),
                requireAtMost(
                        Limits.MAX_CALLBACK_BRANCHES,
                        "results",
                        fields.optionalList("results", InstanceBodyReaders::result)),
                fields.optionalFlag("idle"));
    }

    /** Parses as leniently as a callback response, so that one malformed result does not discard the others. */
    private static BranchResult result(JsonFields fields) {
        return new BranchResult(
                fields.rawText("transaction"),
                fields.rawText("branch"),
                fields.rawText("result"),
                fields.optionalRawText("detail"));
    }

    private static OpenReport report(JsonFields fields) {
        List<OpenReport.OpenTransaction> open = fields.list("transactions", InstanceBodyReaders::openTransaction);
        requireAtMost(OpenReport.MAX_TRANSACTIONS, "transactions", open);
        return new OpenReport(
                fields.value("participant", ParticipantName::new).value(),
                fields.value("instance", Identifiers::parseInstance),
                open);
    }

    private static OpenReport.OpenTransaction openTransaction(JsonFields fields) {
        List<String> holders = fields.values("holders", DisplayNames::of);
        requireAtMost(OpenReport.MAX_HOLDERS, "holders", holders);
        return new OpenReport.OpenTransaction(
                fields.value("transaction", TransactionId::parse).value(),
                fields.optionalValue("initiator", DisplayNames::of),
                fields.optionalValue("name", DisplayNames::of),
                holders,
                DisplayNames.label(fields.optionalRawText("label")));
    }

    private static <T> @Nullable List<T> requireAtMost(int limit, String field, @Nullable List<T> items) {
        if (items != null && items.size() > limit) {
            throw Problem.TOO_LARGE.because("The field " + field + " has at most " + limit + " items.");
        }
        return items;
    }
}
