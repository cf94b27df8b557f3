/** Test cases of ERC-2335: password, secret, salt and iv are the same in both. */
export const PASSWORD = '𝔱𝔢𝔰𝔱𝔭𝔞𝔰𝔰𝔴𝔬𝔯𝔡🔑';
export const SECRET = '000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f';
export const salt = 'd4e56740f876aef8c010b86a40d5f56745a118d0906a34e69aec8c0db1cb8fa3';
export const iv = '264daa3f303d7259501c93d997d84fe6';

export const options = { description: 'a test', publicKey: 'aa' };
