/**
 * Carries out orders on branches of any kind, apart from business work. Kinds of resources have packages of their own
 * below; no HTTP here.
 */
@NullMarked
package dev.concordat.participant.internal.resource;

import org.jspecify.annotations.NullMarked;
