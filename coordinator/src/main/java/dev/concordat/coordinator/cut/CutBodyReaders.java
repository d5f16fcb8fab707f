package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.DatabaseSnapshot;
import dev.concordat.protocol.GateRequest;
import dev.concordat.protocol.GateView;
import dev.concordat.protocol.ParticipantName;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;

/** Reads and validates the request bodies of cuts and gates. */
@Component
final class CutBodyReaders implements BodyReaders {

    private static final int MAX_HANDLE = 512;
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final Pattern RESTORE_POINT = Pattern.compile("[A-Za-z0-9_-]{1,50}");

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(
                CutRequest.class,
                CutBodyReaders::request,
                CutResult.class,
                CutBodyReaders::result,
                GateRequest.class,
                fields -> new GateRequest(participants(fields)));
    }

    static String id(String text) {
        return matching(ID, text, "an id is 1 to 64");
    }

    private static String matching(Pattern pattern, String text, String rule) {
        if (!pattern.matcher(text).matches()) {
            throw new IllegalArgumentException(rule + " letters, digits, hyphens and underscores");
        }
        return text;
    }

    private static CutRequest request(JsonFields fields) {
        return new CutRequest(
                participants(fields),
                fields.optionalDuration("timeout", ChronoUnit.FOREVER.getDuration()),
                fields.optionalObject(
                        "pin",
                        pin -> new CutRequest.Pin(
                                pin.value("participant", CutBodyReaders::participant),
                                pin.value("channel", Identifiers::parseInstance))),
                fields.optionalList("gates", CutBodyReaders::gate),
                fields.optionalValue("restorePoint", name -> matching(RESTORE_POINT, name, "a name is 1 to 50")));
    }

    private static GateView gate(JsonFields fields) {
        return new GateView(
                fields.text("cluster", Texts.MAX_NAME),
                fields.values("participants", CutBodyReaders::participant),
                fields.optionalValue("token", CutBodyReaders::id));
    }

    /** Sorts the names, so that requests for the same participants can share a cut. */
    private static List<String> participants(JsonFields fields) {
        List<String> names =
                fields.values("participants", name -> name.equals(CutRequest.ALL) ? name : participant(name));
        if (names.isEmpty()) {
            throw Problem.INVALID_REQUEST.because(
                    "participants is empty: name at least one, or \"*\" for all that consent.");
        }
        return List.copyOf(new TreeSet<>(names));
    }

    private static String participant(String name) {
        return new ParticipantName(name).value();
    }

    private static CutResult result(JsonFields fields) {
        CutResult result = new CutResult(
                fields.value("id", CutBodyReaders::id),
                fields.value("participant", CutBodyReaders::participant),
                fields.list("snapshots", CutBodyReaders::snapshot),
                fields.values("clusters", cluster -> Texts.validate(cluster, Texts.MAX_NAME)),
                fields.optionalReason("error"));
        if (result.snapshots().stream()
                .anyMatch(snapshot -> !snapshot.participant().equals(result.participant()))) {
            throw Problem.INVALID_REQUEST.because(
                    "snapshots names another participant: report only those of " + result.participant() + ".");
        }
        return result;
    }

    private static DatabaseSnapshot snapshot(JsonFields fields) {
        return new DatabaseSnapshot(
                fields.value("participant", CutBodyReaders::participant),
                fields.text("database", Texts.MAX_NAME),
                fields.text("handle", MAX_HANDLE),
                fields.optionalReason("name"),
                fields.optionalValue("export", CutBodyReaders::id),
                fields.optionalText("instance", MAX_HANDLE));
    }
}
