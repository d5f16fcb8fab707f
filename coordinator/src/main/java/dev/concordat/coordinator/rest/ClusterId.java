package dev.concordat.coordinator.rest;

/** The id of this node's cluster, which is returned to participants when they register. */
public record ClusterId(String value) {}
