/** What people type, for the tests of Sluice's own parsers and of the API server's rules. */
const TEN = '203.0.113.100-203.0.113.109';
const SIXTEEN = '203.0.113.96-203.0.113.111';
export const entries = {
  ' 203.0.113.100 - 203.0.113.109 ': TEN,
  '203.0.113.100–203.0.113.109': TEN,
  '203.0.113.100\u00a0—\u00a0109': TEN,
  '203.0.113.100-109': TEN,
  '203.0.113.100-.109': TEN,
  '203.0.113.96 / 28': SIXTEEN,
  '203.0.113.96/255.255.255.240': SIXTEEN,
  '203.0.113.96 255.255.255.240': SIXTEEN,
  '203.0.113.96/255.255.255.255': '203.0.113.96',
  '2001:0DB8::00A0-af': '2001:db8::a0-2001:db8::af',
};

export const hours = {
  '7d': 168,
  '7 days': 168,
  '1w': 168,
  '1d 12h': 36,
  '1.5h': 1.5,
  '30 min': 0.5,
};
export const noDurations = ['1M', '1 month', '168', '-1h', '1,5h', '1h30', 'P7D', '  '];

const a = (length: number): string => 'a'.repeat(length);
export const keys = ['A', 'example.com/App_1.x', '1.2/3', a(63), `${a(253)}/${a(63)}`];
export const noKeys = [
  ...['Example.com', 'a..b', 'a-.b', 'a.-b', 'a_b', 'a.', '', 'a/b', a(254)].map(
    (one) => `${one}/app`,
  ),
  ...['', '-a', 'a_', 'a b', 'a\n', 'ä', a(64)].map((one) => `example.com/${one}`),
];
export const noValues = ['a b', '-a', 'a.', 'a/b', 'a\n', 'ä'];
