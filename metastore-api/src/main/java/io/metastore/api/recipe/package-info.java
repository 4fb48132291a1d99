/**
 * The recipes, and all else that is built on the basic calls of a store: namespaces, futures and
 * listeners. Not for programs, which see the abstract classes in {@link io.metastore.api}.
 *
 * <p>{@link io.metastore.api.recipe.RecipeStore} creates the recipes. Each of them calls a {@link
 * io.metastore.api.recipe.RecipeHost}, and never the interface that has created it. Locks,
 * elections, semaphores and barriers wait in a {@code ContenderQueue}. What the recipes of one
 * store share is in its {@code RecipeSession}.
 *
 * <p>Any thread may call a recipe. Their own threads come from {@code Background}.
 */
@NullMarked
package io.metastore.api.recipe;

import org.jspecify.annotations.NullMarked;
