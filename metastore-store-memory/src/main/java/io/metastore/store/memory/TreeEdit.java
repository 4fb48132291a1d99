package io.metastore.store.memory;

import org.jspecify.annotations.Nullable;

/**
 * Changes of one batch to one tree. Not thread-safe: it is used by one commit.
 *
 * <p>An edit copies a node before its first change to it. The copy carries the number of the edit,
 * which changes it in place from then on. Example, with room for two entries in a node: the tree
 *
 * <pre>
 *        [c]                put(b), then put(d)          [c]'
 *       /   \              ---------------------&gt;       /    \
 *   (a)      (c)                                   (a,b)'    (c,d)'
 * </pre>
 *
 * needs three copies, marked by a dash, for both operations together: the second one finds the root
 * copied already. A reader of the old tree still sees {@code [c] (a) (c)}. A third put into one of
 * these leaves would split it; the new leaf is then added to the root, with its separator.
 */
final class TreeEdit {
  private final long edit;
  private TreeNode root;
  private long entries;
  private long bytes;

  // Results of the last recursive call, for the node above: a split-off node with its separator,
  // and whether the key was deleted.
  private TreeNode.@Nullable Leaf splitLeaf;
  private TreeNode.@Nullable Inner splitInner;
  private byte[] separator = new byte[0];
  private boolean removed;

  /** Begins an edit of {@code tree} whose number is neither 0 nor that of an earlier edit. */
  TreeEdit(Tree tree, long edit) {
    this.edit = edit;
    this.root = tree.root();
    this.entries = tree.entries();
    this.bytes = tree.bytes();
  }

  /** Returns the tree with all changes. The edit must not be used afterwards. */
  Tree done() {
    return new Tree(root, entries, bytes);
  }

  /** Sets the value of a key. The tree keeps both arrays, so the caller must not change them. */
  void put(byte[] key, byte[] value) {
    root = put(root, key, value);
    TreeNode right = takeSplit();
    if (right != null) {
      TreeNode.Inner top = new TreeNode.Inner(edit);
      top.add(separator, root);
      top.add(separator, right);
      root = top;
    }
  }

  private TreeNode put(TreeNode node, byte[] key, byte[] value) {
    if (node instanceof TreeNode.Inner inner) {
      return putBelow(inner, key, value);
    }
    TreeNode.Leaf leaf = ((TreeNode.Leaf) node).editableBy(edit);
    int at = leaf.find(key);
    if (at >= 0) {
      bytes += value.length - leaf.values[at].length;
      leaf.values[at] = value;
      return leaf;
    }
    insert(leaf, -1 - at, key, value);
    entries++;
    bytes += key.length + value.length;
    return leaf;
  }

  private void insert(TreeNode.Leaf leaf, int at, byte[] key, byte[] value) {
    if (leaf.size < TreeNode.CAPACITY) {
      leaf.insert(at, key, value);
      return;
    }
    TreeNode.Leaf right = leaf.splitOff(splitPoint(at));
    if (at > leaf.size || right.size == 0) {
      right.insert(at - leaf.size, key, value);
    } else {
      leaf.insert(at, key, value);
    }
    splitLeaf = right;
    separator = right.keys[0];
  }

  private TreeNode putBelow(TreeNode.Inner before, byte[] key, byte[] value) {
    TreeNode.Inner inner = before.editableBy(edit);
    int at = inner.childOf(key);
    inner.children[at] = put(inner.children[at], key, value);
    TreeNode child = takeSplit();
    if (child == null) {
      return inner;
    }
    at++;
    if (inner.size < TreeNode.CAPACITY) {
      inner.insert(at, separator, child);
      return inner;
    }
    byte[] childSeparator = separator;
    int point = splitPoint(at);
    if (point == TreeNode.CAPACITY) {
      TreeNode.Inner right = new TreeNode.Inner(edit);
      right.add(childSeparator, child);
      splitInner = right;
      return inner;
    }
    byte[] middle = inner.keys[point - 1];
    TreeNode.Inner right = inner.splitOff(point);
    if (at > point) {
      right.insert(at - point, childSeparator, child);
    } else {
      inner.insert(at, childSeparator, child);
    }
    splitInner = right;
    separator = middle;
    return inner;
  }

  // Ascending keys, such as revisions, are always inserted at the end. Splitting there, not in the
  // middle, leaves full nodes behind instead of half-full ones.
  private static int splitPoint(int at) {
    return at == TreeNode.CAPACITY ? TreeNode.CAPACITY : TreeNode.CAPACITY / 2;
  }

  private @Nullable TreeNode takeSplit() {
    TreeNode split = splitLeaf != null ? splitLeaf : splitInner;
    splitLeaf = null;
    splitInner = null;
    return split;
  }

  /** Deletes a key. Copies no node when the key is absent. */
  void delete(byte[] key) {
    removed = false;
    root = delete(root, key);
    while (root instanceof TreeNode.Inner inner && inner.size <= 1) {
      root = inner.size == 1 ? inner.children[0] : new TreeNode.Leaf(edit);
    }
  }

  private TreeNode delete(TreeNode node, byte[] key) {
    if (node instanceof TreeNode.Inner inner) {
      int at = inner.childOf(key);
      TreeNode child = delete(inner.children[at], key);
      return removed ? shrink(inner.editableBy(edit), at, child) : inner;
    }
    TreeNode.Leaf leaf = (TreeNode.Leaf) node;
    int at = leaf.find(key);
    if (at < 0) {
      return leaf;
    }
    removed = true;
    entries--;
    bytes -= key.length + leaf.values[at].length;
    TreeNode.Leaf changed = leaf.editableBy(edit);
    changed.remove(at);
    return changed;
  }

  private TreeNode.Inner shrink(TreeNode.Inner parent, int at, TreeNode child) {
    parent.children[at] = child;
    if (child.size == 0) {
      parent.remove(at);
    } else if (child.size < TreeNode.SPARSE && parent.size > 1) {
      int left = at == 0 ? 0 : at - 1;
      TreeNode right = parent.children[left + 1];
      // A merged node is at most three quarters full, or the next put could split it again.
      if (parent.children[left].size + right.size <= TreeNode.CAPACITY * 3 / 4) {
        TreeNode merged = parent.children[left].editableBy(edit);
        merged.append(parent.keys[left], right);
        parent.children[left] = merged;
        parent.remove(left + 1);
      }
    }
    return parent;
  }
}
