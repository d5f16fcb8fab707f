package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Marks the branch ids of saga steps, such as {@code 2.0s.0tcc}. Recovery and phase two have only the id, at any instance and after a
 * restart.
 */
public final class StepIds {

    private static final String MARKER = "0s.";
    private static final Pattern TURN = Pattern.compile("(?:r(\\d{1,9})\\.)?(?:t(\\d{1,9})(?:\\.|$))?.*");

    private static final String TRY = "the TCC branch '";

    private StepIds() {}

    /** Returns how messages describe the try of the TCC branch with this name. */
    public static String operationOf(String name) {
        return TRY + name + "'";
    }

    /** Returns the name of a step: that of its TCC branch, or else its whole operation. */
    public static String nameIn(String operation) {
        return operation.startsWith(TRY) ? operation.substring(TRY.length(), operation.length() - 1) : operation;
    }

    /** Whether the resource's branches are steps in a saga. TCC tries and held messages keep no locks, so they may stay open for days. */
    public static boolean isStepResource(String name) {
        return name.startsWith("tcc") || name.equals("outbox2");
    }

    /** Returns the ending of the ids of this resource's steps. */
    public static String tagOf(String resource) {
        return MARKER + ResourceTag.of(resource);
    }

    public static boolean isStep(BranchId branch) {
        return branch.value().contains("." + MARKER);
    }

    /** Whether the branch is a step whose effect other work can see before the decision. A held message has none. */
    public static boolean isTry(BranchId branch) {
        return isStep(branch)
                && ResourceTag.nameIn(branch)
                        .filter(name -> name.startsWith("tcc"))
                        .isPresent();
    }

    /** Whether the branch is a TCC try of a service that did not know that its transaction is a saga. */
    public static boolean isUnorderedTry(BranchId branch) {
        return !isStep(branch)
                && ResourceTag.nameIn(branch).filter(StepIds::isStepResource).isPresent();
    }

    /** Returns a number that grows with the saga turn, which the prefix of the id names. */
    public static long turnOf(BranchId branch) {
        Matcher turn = TURN.matcher(branch.value());
        return (Long.parseLong(turn.replaceFirst("0$1")) << 32) + Long.parseLong(turn.replaceFirst("0$2"));
    }

    /** Returns the SQL {@code like} pattern that matches the ids of steps. */
    public static String likePattern() {
        return "%." + MARKER + "%";
    }
}
