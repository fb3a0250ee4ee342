"""The cases of RecoverScriptTest, which unpacks the stores into the working directory."""

import contextlib
import io
import os
import random
import shutil
import struct
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import recover  # type: ignore[import]

TOP = Path.cwd()
# It was pruned, and is the heir of a retired store.
AGED = TOP / "stores-7cac3497/site/new"
SUMS = TOP / "stores-7cac3497.sha256"
# Its table has moved, repaired and inherited copies.
NINE = TOP / "table-1a53b49a/packed"
parse_records = recover.parse_records


def run(*words: object) -> tuple[int, str]:
    said = io.StringIO()
    with mock.patch("sys.argv", ["recover.py", *map(str, words)]), contextlib.redirect_stdout(said), contextlib.redirect_stderr(said):
        return recover.main(), said.getvalue()


def new_directory() -> Path:
    return Path(tempfile.mkdtemp(dir=TOP))


def wrong_files(tree: Path, sums: Path) -> list[str]:
    lines = subprocess.run(["sha256sum", "--quiet", "-c", sums], cwd=tree, capture_output=True, text=True, check=False).stdout.splitlines()
    return [line[1:].partition(":")[0] for line in lines]


def remove(store: Path, *folders: str) -> None:
    for folder in folders:
        shutil.rmtree(store / folder, ignore_errors=True)


class RecoverTest(unittest.TestCase):
    def require_kept_states(self, site: str, store: Path, *options: object) -> None:
        """Extracts what the list of a site has for a store, except from thinned states."""
        states = [state.partition("\n") for state in f"\n{(TOP / f'{site}.states').read_text()}".split("\n# ")[1:]]
        states = [state for state in states if store.name in state[0].split() and state[0].split()[1] not in ("/removed", "/dir/3")]
        self.assertTrue(states)
        for head, _, sums in states:
            out, listed = new_directory(), new_directory() / "sums"
            listed.write_text(sums)
            code, said = run(store, "extract", out, "--at", "@" + head.split()[0], "--path", head.split()[1], *options)
            self.assertEqual((code, wrong_files(out, listed)), (0, []), f"{store} {head}: {said}")

    def test_reads_the_past_of_version_9_with_and_without_its_table(self) -> None:
        self.require_kept_states("table-1a53b49a", NINE.with_name("loose"))
        for lost in "", "table", "table tables":
            store = shutil.copytree(NINE, new_directory() / "packed")
            remove(store, *lost.split())
            self.require_kept_states("table-1a53b49a", store)

    def test_needs_no_index_of_a_pack_while_it_has_the_table(self) -> None:
        with mock.patch("recover.Finder.index_rows", side_effect=AssertionError):
            self.require_kept_states("table-1a53b49a", NINE)

    def test_names_a_damaged_table_and_does_without_it(self) -> None:
        store, out = shutil.copytree(NINE, new_directory() / "store"), new_directory()
        for file in store.glob("table/*"):
            file.write_bytes(b"damaged")
        head, _, sums = (TOP / "table-1a53b49a.states").read_text().split("\n# ")[0].partition("\n")
        listed = new_directory() / "sums"
        listed.write_text(sums)
        code, said = run(store, "extract", out, "--at", "@" + head.split()[1])
        self.assertEqual((code, wrong_files(out, listed)), (1, []))
        self.assertIn("table/", said)

    def test_reads_the_past_during_and_after_a_migration(self) -> None:
        for site in sorted(TOP.glob("migrated/*")):
            migrated = next(path.parent.parent for path in site.glob("*/catalog/histories"))
            options = ["--key", str(site / "keys/test.key")] if migrated.name == "sealed" else []
            cut_off = shutil.copytree(migrated, new_directory() / migrated.name)
            shutil.copy(site / "former-header", cut_off / "store")
            remove(cut_off, "table")
            max(cut_off.glob("catalog/histories/*/*")).unlink()
            with mock.patch("recover.Finder.index_rows", side_effect=AssertionError):
                self.require_kept_states(site.name, cut_off, *options)
                remove(migrated, "catalog/states", "catalog/ended", "moved", "retired")
                self.require_kept_states(site.name, migrated, *options)
            latest = run(cut_off, "states", *options)[1].splitlines()[-1]
            self.assertEqual(run(migrated, "states", *options)[1].splitlines()[-1][:19], latest[:19])

    def test_refuses_a_later_version(self) -> None:
        store = new_directory()
        (store / "store").write_text((NINE / "store").read_text().replace("archive 9", "archive 10"))
        self.assertIn("needs a later recover.py", run(store, "check")[1])

    def test_extracts_an_aged_store(self) -> None:
        out = new_directory()
        self.assertEqual(run(AGED, "extract", out)[0], 0)
        self.assertEqual(wrong_files(out, SUMS), [])
        self.assertEqual(run(AGED, "extract", out)[0], 2)

    def test_fails_if_the_files_cannot_be_synced(self) -> None:
        with mock.patch("os.fsync", side_effect=OSError(5, "Input/output error")):
            code, said = run(AGED, "extract", new_directory())
        self.assertEqual(code, 2)
        self.assertIn("cannot sync the extracted files", said)
        self.assertNotIn("0 problems", said)

    def test_reads_inherited_states(self) -> None:
        inherited = [word for word in run(AGED, "states")[1].split() if word.startswith("retired/")]
        self.assertRegex(run(AGED, "check", "--state", inherited[-1])[1], r"^checked \d\d files .* 0 problems")

    def test_reads_store_version_3(self) -> None:
        self.assertRegex(run(TOP / "release-c4b7f929-v2/store", "check")[1], r"^checked 1,817 files .* 0 problems")

    def test_reads_a_store_whose_version_was_raised(self) -> None:
        store = shutil.copytree(TOP / "release-c4b7f929-v2/store", new_directory() / "store")
        line = (store / "store").read_text().strip().replace("archive 3", "archive 8")
        (store / "store").write_text(f"{line} layout=objects\n")
        self.assertRegex(run(store, "check")[1], r"^checked 1,817 files .* 0 problems")
        (store / "store").write_text(f"{line} layout=tape\n")
        self.assertIn("with tar", run(store, "check")[1])

    def test_names_the_files_of_another_store(self) -> None:
        out = new_directory()
        code, said = run(TOP / "site-a76c0c22/two", "extract", out)
        missing = wrong_files(out, TOP / "site-a76c0c22.sha256")
        self.assertEqual((code, len(missing)), (1, 20))
        for path in missing:
            self.assertIn(f"{path}: its contents are only in the store", said)

    def test_names_a_damaged_list_of_inherited_copies(self) -> None:
        store = shutil.copytree(AGED, new_directory() / "store")
        for file in store.glob("retired/*/places/*"):
            file.write_bytes(b"damaged")
        inherited = [word for word in run(store, "states")[1].split() if word.startswith("retired/")]
        said = run(store, "check", "--state", inherited[-1])[1]
        self.assertRegex(said, r"retired/\S+ is damaged")
        self.assertNotIn("only in the store", said)

    def test_goes_on_after_damage_and_never_hides_it(self) -> None:
        self.damage_each_object(AGED, SUMS)
        self.damage_each_object(NINE, TOP / "table-1a53b49a.sha256")

    def damage_each_object(self, original: Path, sums: Path) -> None:
        store = shutil.copytree(original, new_directory() / "store")
        noticed = 0
        for seed, file in enumerate(path for folder in ("packs", "objects", "table", "catalog") for path in sorted((store / folder).rglob("*"))):
            if file.is_file() and file.stat().st_size:
                sound, out = file.read_bytes(), new_directory()
                at = random.Random(seed).randrange(len(sound))
                file.write_bytes(sound[:at] + bytes([sound[at] ^ 1]) + sound[at + 1:])
                code, said = run(store, "extract", out)
                file.write_bytes(sound)
                for path in wrong_files(out, sums):
                    self.assertNotEqual(code, 0, file)
                    self.assertTrue("catalog" in file.parts or f"{path}: " in said and (code, len(os.listdir(out)) > 5) == (1, True), said)
                    noticed += 1
        self.assertGreater(noticed, 0)

    def test_fuzzed_records_cause_no_crash(self) -> None:
        for seed in range(int(os.environ.get("FUZZ_SEEDS", "60"))):
            chance = random.Random(seed)

            def fuzzed(body: bytes, chance: random.Random = chance) -> Any:
                changed = bytearray(body)
                for _ in range(chance.randrange(len(body) // 200 + 2)):
                    changed[chance.randrange(len(body))] = chance.randrange(256)
                return parse_records(bytes(changed))

            with self.subTest(seed=seed), mock.patch("recover.parse_records", fuzzed):
                self.assertIn(run(TOP / "site-a76c0c22/two", *(["list"] if seed % 2 else ["extract", str(new_directory())]))[0], (0, 1, 2))

    def test_no_name_leads_outside(self) -> None:
        outer = new_directory()

        def inode(ino: int, mode: int, kind: int, field: bytes) -> Any:
            return recover.Record(ino, 1, 0, struct.pack("<BI84xI80xBI", 1, 168, mode, kind, len(field)) + field)

        def directory(ino: int, *names: tuple[bytes, int]) -> list[Any]:
            entries = b"".join(struct.pack("<8xQxB", child, len(name)) + name for name, child in names)
            return [inode(ino, 0o40755, 4, struct.pack("<QQ", 0, 1)), recover.Record(ino, 2, 0, entries)]

        records = [*directory(1, (b"../up", 4), (b"..", 3), (b"link", 2), (b"link", 3), (b"link/through", 4), (b"loop", 1)),
                   inode(2, 0o120777, 3, bytes(outer)), *directory(3, (b"inner", 4)), inode(4, 0o100644, 4, b"")]
        with mock.patch("recover.Catalog.segment", return_value=records):
            self.assertEqual(run(AGED, "extract", outer / "out")[0], 1)
        self.assertEqual(os.listdir(outer), ["out"])
        self.assertTrue((outer / "out/link/inner").is_file())


unittest.main(warnings="ignore")
