package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.List;

/** A part of an SQL text that can be sent again, with the indexes that its parameters have in the whole text. */
public record Fragment(String text, List<Integer> parameters) {}
