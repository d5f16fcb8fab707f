package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Findings.Decision;
import dev.concordat.verification.probe.History.Place;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A probe test bed: the externally observable state of the services under test. */
interface TestBed {

    /** Returns everything that is prepared, held open or unfinished, as names that contain the transaction ids. */
    List<String> open(Collection<String> transactions);

    /** Returns the rows of the given runs, by run and mark. */
    Map<String, Map<String, List<Place>>> rows(Collection<String> runs);

    /** Returns the coordinators' decision, or empty if they do not know the transaction. */
    Optional<Decision> decision(String transaction);
}
