package dev.concordat.verification.services.app;

import java.util.List;

/** The results of a plan's steps, and its argument if the plan returns that. */
public record Receipt(List<String> results, Value argument) {}
