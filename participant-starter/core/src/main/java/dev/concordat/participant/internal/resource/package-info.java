/**
 * Executes orders for the branches of any kind of resource, isolated from business work. Each kind of resource has its
 * own package, and this one uses no HTTP.
 */
@NullMarked
package dev.concordat.participant.internal.resource;

import org.jspecify.annotations.NullMarked;
